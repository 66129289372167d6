// The curves of lag and write rate, drawn by uPlot.
import {bytes, clock, colour, dateAndTime, redraw, request} from './format.js';

const REFRESH_MS = 20000;
const HEIGHT = 150;
const SHORTEST_SECONDS = 120;
/** Dashes tell the curves apart where colours do not. */
const DASHES = [[], [7, 3], [2, 3]];
const dark = matchMedia('(prefers-color-scheme: dark)');
const charts = new Map();
let fetched = 0;
let samples;

const load = (tag, properties) => new Promise((onload, onerror) => document.head.append(Object.assign(document.createElement(tag), properties, {onload, onerror})));
await Promise.all([load('script', {src: 'console/uPlot.iife.min.js'}), load('link', {rel: 'stylesheet', href: 'console/uPlot.min.css'})]);

dark.addEventListener('change', redraw);
const resizes = new ResizeObserver(entries => entries.forEach(({target}) => charts.get(target.id).plot.setSize({width: target.clientWidth, height: HEIGHT})));
const css = name => getComputedStyle(document.body).getPropertyValue(`--${name}`).trim();

function options(width, series, unit) {
  const axis = {stroke: css('muted'), grid: {stroke: css('line'), width: 1}, ticks: {show: false}, font: `12px ${css('font')}`};
  // without a cursor, the legend shows the newest values
  const legend = format => (plot, value, index, at) => {
    const shown = at === null ? plot.data[index]?.at(-1) : value;
    return shown === null || shown === undefined ? '–' : format(shown);
  };
  return {
    width,
    height: HEIGHT,
    cursor: {y: false, drag: {x: false}},
    scales: {
      x: {time: false, range: (plot, first) => {
        const last = Date.parse(samples.until) / 1000;
        return [Math.min(samples.writes.length > 1 ? first : last, last - SHORTEST_SECONDS), last];
      }},
      y: {range: (plot, least, most) => [0, Math.max(2048, most * 1.1)]},
    },
    axes: [
      {...axis, size: 26, space: 60, incrs: [60, 120, 300, 600, 1200, 1800], values: (plot, ticks) => ticks.map(tick => dateAndTime(tick * 1000)[1].slice(0, 5))},
      {...axis, size: 58, space: 24, incrs: Array.from({length: 40}, (none, i) => 2 ** (i + 10)), values: (plot, ticks) => ticks.map(tick => tick ? bytes(tick) : 0)},
    ],
    series: [{label: 'Time', value: legend(value => dateAndTime(value * 1000)[1])}, ...series.map(({label, tint}, i) => ({
      label, stroke: css(tint), fill: `${css(tint)}18`, width: 2, dash: DASHES[i % DASHES.length], points: {show: false}, value: legend(value => bytes(value) + unit),
    }))],
  };
}

function chart(id, series, unit) {
  const appearance = JSON.stringify([series.map(({label, tint}) => [label, tint]), dark.matches, clock.utc]);
  const old = charts.get(id);
  if (old?.appearance === appearance && old.samples === samples) return;
  const element = document.getElementById(id);
  const times = samples.writes.map((value, i, all) => Date.parse(samples.until) / 1000 - (all.length - 1 - i) * samples.step);
  const data = [times, ...series.map(one => one.values)];
  if (old?.appearance === appearance) {
    old.samples = samples;
    old.plot.setData(data);
    return;
  }
  old?.plot.destroy();
  charts.set(id, {appearance, samples, plot: new uPlot(options(element.clientWidth, series, unit), data, element)});
  resizes.observe(element);
}

export async function update(state, stale) {
  if (!stale && Date.now() - fetched > REFRESH_MS) {
    fetched = Date.now();
    samples = await request('curves').catch(() => samples); // the banner says when the agent is gone
  }
  if (!samples) return;
  chart('lag', Object.entries(samples.lag).map(([label, values]) => ({label, values, tint: `c${colour(state, label)}`})), '');
  chart('writes', [{label: 'Written', values: samples.writes, tint: 'accent'}], '/s');
}
