// The strip of who was primary when, its write gaps, and the explanation of one gap.
import {html, svg, nothing} from './lit-html.js';
import {clock, colour, dateAndTime, outageLength, redraw, request, sentence, time} from './format.js';

const RANGES = [['5 min', 300e3], ['1 h', 3600e3], ['24 h', 86400e3]];

let chosenRange;
let opened;

const title = outage => outage.restore ? `Restore on ${outage.to}` : outage.upgrade ? `Upgrade on ${outage.to}`
  : outage.from === outage.to ? `Interruption on ${outage.to}`
  : `${outage.planned ? 'Switchover' : 'Failover'} ${outage.from ?? ''} → ${outage.to}`;

export async function explain(outage) {
  const shown = opened = {outage};
  redraw();
  document.getElementById('outage').showModal();
  if (outage.n === null) return;
  const zone = clock.utc ? 'UTC' : Intl.DateTimeFormat().resolvedOptions().timeZone;
  shown.text = await request(`outage?${new URLSearchParams({n: outage.n, zone})}`).then(answer => answer.lines.join('\n'), error => error.message);
  redraw();
}

export const outageDialog = () => html`
  <dialog id="outage" aria-labelledby="outage-title">${opened ? html`<div class="stack">
    <h2 id="outage-title">${title(opened.outage)}</h2>
    <p>${time(opened.outage.began)}: ${sentence(opened.outage.cause)}.
      Writes stopped for ${outageLength(opened.outage)}. ${opened.outage.loss}</p>
    ${opened.text ? html`<pre>${opened.text}</pre>` : nothing}
    <div class="buttons"><button @click=${event => event.target.closest('dialog').close()}>Close</button></div></div>` : nothing}
  </dialog>`;

/** The range is 24 hours, unless the cluster is so young that it would be a sliver. */
export function history(state, now) {
  const known = state.strip.length ? now - Date.parse(state.strip[0].from) : Infinity;
  const range = chosenRange ?? (RANGES.find(([, length]) => length > known) ?? RANGES.at(-1))[1];
  const place = moment => moment === state.time ? 100 : Math.max(0, Math.min(100, 100 - (now - Date.parse(moment)) / range * 100));
  const periods = state.strip.filter(period => place(period.to) > 0);
  const outages = state.outages.filter(outage => place(outage.ended) > 0);
  const longest = Math.max(1, ...outages.map(outage => outage.seconds));
  const fill = name => name === null ? 'gap' : `c${colour(state, name)}`;
  return html`
    <section class="card">
      <div class="title"><h2>Primary history</h2>
        <div class="buttons">${RANGES.map(([label, length]) => html`
          <button aria-pressed=${length === range} @click=${() => { chosenRange = length; redraw(); }}>${label}</button>`)}</div></div>
      <svg class="strip" aria-hidden="true">
        <rect class="unknown" y="14" width="100%" height="28"/>
        ${periods.map(period => svg`<rect class=${fill(period.primary)} x="${place(period.from)}%" y="14" width="${place(period.to) - place(period.from)}%"
          height="28"><title>${period.primary ?? 'no writes'}</title></rect>`)}
        ${outages.map(outage => svg`<svg class="pin" x="${place(outage.began)}%" @click=${() => explain(outage)}><title>${title(outage)}</title>
          <rect x="-8" width="16" height="42"/><path d="M-6 1h12L0 12z"/></svg>`)}
      </svg>
      <p class="axis" aria-hidden="true">${[4, 3, 2, 1].map(n => html`<span>${dateAndTime(now - range * n / 4)[1].slice(0, range < 3600e3 ? 8 : 5)}</span>`)}<span>now</span></p>
      <p class="legend">${[...new Set(periods.map(period => period.primary))].sort().map(name => html`<span><i class="swatch ${fill(name)}"></i>${name ?? 'no writes'}</span>`)}
        <span><i class="swatch unknown"></i>not in the journal</span></p>
      ${outages.length ? html`<ul class="rows outages">${outages.map(outage => html`
        <li>${time(outage.began)}<button class="link" @click=${() => explain(outage)}>${title(outage)}</button>
          <svg aria-hidden="true"><rect class="gap" rx="2" height="100%" width="${outage.seconds / longest * 100}%"/></svg>
          <span>${outageLength(outage)} without writes</span></li>`)}</ul>` : nothing}
    </section>`;
}
