// The rules for the console's JavaScript. .ci/lint copies this file next to the packages that it imports.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  // uPlot is loaded as a classic script.
  {languageOptions: {globals: {...globals.browser, uPlot: 'readonly'}}},
];
