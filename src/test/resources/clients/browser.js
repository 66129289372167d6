// Drives Chromium for ConsoleIT and ExplainIT: node browser.js CHROMIUM PICTURES HOST,HOST BOTH. Reads a command a line, as a JSON array, and answers a line.
// Buttons and fields are worked by keyboard alone. Unless BOTH is true, the two screens take turns.
const assert = require('node:assert/strict');
const {once} = require('node:events');
const http = require('node:http');
const readline = require('node:readline');
const axe = require('axe-core');
const {chromium} = require('playwright-core');

const [executablePath, pictures, hosts, both] = process.argv.slice(2);
const PATIENCE_MS = 60000;
const SCREENS = [['phone', {width: 375, height: 740}, 'dark'], ['wide', {width: 1280, height: 900}, 'light']];
/** A zoom of 200 % leaves a wide screen half of its pixels. */
const ZOOMED = {width: 640, height: 450};
const problems = [];
let browser;
let page;
let taken = 0;

const hasDialog = async () => await page.locator('dialog[open]').count() > 0;
const button = async name => page.locator(await hasDialog() ? 'dialog[open]' : 'body').getByRole('button', {name, exact: true});

async function until(what, condition) {
  const deadline = Date.now() + PATIENCE_MS;
  while (!await condition()) {
    assert(Date.now() < deadline, `waited in vain for ${what}`);
    await page.waitForTimeout(150);
  }
}

async function replaceText(text, key) {
  await page.keyboard.press('Control+A');
  await page.keyboard.insertText(text);
  await page.keyboard.press(key);
}

const commands = {
  async open(url) {
    await page.goto(url);
    await page.locator('h1').waitFor();
    await page.evaluate(axe.source);
  },

  see: (...patterns) => until(patterns, async () => {
    const text = await page.innerText('body');
    return patterns.every(pattern => new RegExp(pattern).test(text));
  }),

  async picture(name, ...patterns) {
    await commands.see(...patterns);
    if (both === 'true') {
      await page.setViewportSize(ZOOMED);
      await page.screenshot({path: `${pictures}/${name}-zoomed.png`, caret: 'initial'});
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), ZOOMED.width, `${name} scrolls sideways at 200 %`);
    }
    for (const [screen, size, colorScheme] of both === 'true' ? SCREENS : [SCREENS[taken++ % 2]]) {
      await page.setViewportSize(size);
      await page.emulateMedia({colorScheme});
      await page.screenshot({path: `${pictures}/${name}-${screen}.png`, fullPage: !await hasDialog(), caret: 'initial'});
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), size.width, `${name} scrolls sideways`);
      const found = await page.evaluate(async () => (await axe.run({preload: false, resultTypes: ['violations']})).violations
        .map(violation => `${violation.impact} ${violation.id}: ${violation.nodes[0].html} ${violation.nodes[0].failureSummary}`));
      assert.deepEqual(found, []);
    }
  },

  /** Opens a page for one picture on the wide screen, and leaves it. */
  async screenshot(url, name) {
    await page.setViewportSize(SCREENS[1][1]);
    await page.goto(url);
    await page.locator('#doctor').waitFor();
    await page.screenshot({path: `${pictures}/${name}.png`, fullPage: true, caret: 'initial'});
    await page.goto('about:blank');
  },

  async press(name) {
    await until(`the button ${name}`, () => commands.enabled(name));
    await (await button(name)).press('Enter');
  },

  enabled: async name => (await button(name)).isEnabled(),

  async type(text) {
    await page.locator('input:focus').waitFor();
    await replaceText(text, 'Enter');
  },

  async login(user, password) {
    await page.locator('input[name=user]:focus').waitFor();
    await replaceText(user, 'Tab');
    await replaceText(password, 'Enter');
  },

  edit: async (from, to) => replaceText((await page.locator('textarea:focus').inputValue()).replace(from, to), 'Tab'),

  transferred: () => page.evaluate(() => performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0)),

  /** Nine loads without the cache, each until the frame with the verdict; sorted. */
  async loadTimes() {
    const fresh = await browser.newPage();
    const session = await fresh.context().newCDPSession(fresh);
    const times = [];
    await fresh.addInitScript(() => {
      window.verdictShown = new Promise(resolve => new MutationObserver(() => document.querySelector('h1')
        && requestAnimationFrame(() => setTimeout(() => resolve(Math.round(performance.now()))))).observe(document, {childList: true, subtree: true}));
    });
    while (times.length < 9) {
      await session.send('Network.clearBrowserCache');
      await fresh.goto(page.url());
      times.push(await fresh.evaluate(() => window.verdictShown));
      await fresh.locator('#writes canvas').waitFor();
    }
    await fresh.close();
    return times.sort((a, b) => a - b);
  },

  /** Submits a form, whose body is valid JSON, from a port of loopback, in a browser that knows the login. */
  async foreignForm(url, leader, username, password) {
    const server = http.createServer((request, response) => response.setHeader('Content-Type', 'text/html')
      .end(`<form method="post" enctype="text/plain" action="${url}"><input name='{"leader":"${leader}","x":"' value='"}'><button>Go</button></form>`));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const foreign = await browser.newPage({httpCredentials: {username, password}});
    try {
      await foreign.goto(`http://127.0.0.1:${server.address().port}/`);
      const [response] = await Promise.all([foreign.waitForResponse(url), foreign.click('button')]);
      return `${response.status()} ${await response.text()}`;
    } finally {
      await foreign.close();
      server.close();
    }
  },
};

(async () => {
  const reachable = hosts.split(',').map(host => `, EXCLUDE ${host}`).join('');
  browser = await chromium.launch({executablePath, args: ['--disable-gpu', '--disable-quic', '--no-proxy-server', `--host-resolver-rules=MAP * ~NOTFOUND${reachable}`]});
  page = await browser.newPage({timezoneId: 'Europe/Berlin', locale: 'en-GB'});
  page.setDefaultTimeout(PATIENCE_MS);
  page.on('pageerror', error => problems.push(error.stack));
  page.on('response', response => response.status() >= 400 && response.status() !== 401 && problems.push(`${response.status()} for ${response.url()}`));
  await page.addInitScript(() => addEventListener('securitypolicyviolation', event => reportError(new Error(`${event.violatedDirective}: ${event.blockedURI}`))));
  for await (const line of readline.createInterface({input: process.stdin})) {
    const [name, ...words] = JSON.parse(line);
    try {
      const result = await commands[name](...words);
      assert.deepEqual(problems.splice(0), []);
      console.log(JSON.stringify({result}));
    } catch (error) {
      console.log(JSON.stringify({error: `${error.message} ${problems.splice(0)}\nThe page: ${(await page.innerText('body')).replace(/\s+/g, ' ')}`}));
    }
  }
  await browser.close();
})();
