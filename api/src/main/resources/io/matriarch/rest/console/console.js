// The entry point: follows the agent's stream and draws the page from the newest state.
import {html, render, nothing} from './lit-html.js';
import {clock, duration, time} from './format.js';
import * as sections from './sections.js';

/** The agent sends an event every second. */
const STALE_MS = 2700;
const RECONNECT_MS = 5000;

let state;
let stream;
let heard = 0;
let connected = 0;
let staleTimer;
let loading;
/** The modules of all that is below the verdict: they are fetched after its first frame, which they would delay by half. */
let parts;

function hear(agentTime) {
  heard = Date.now();
  clock.offset = Date.parse(agentTime) - heard;
  clearTimeout(staleTimer);
  staleTimer = setTimeout(draw, STALE_MS + 10);
  draw();
}

/** A hidden tab holds no stream: it would cost the agent work, and the browser one of its six connections. */
function connect() {
  stream?.close();
  connected = Date.now();
  if (document.hidden) return;
  stream = new EventSource(new URL('stream', import.meta.url));
  stream.addEventListener('state', event => {
    state = JSON.parse(event.data);
    hear(event.lastEventId);
  });
  stream.addEventListener('alive', event => state && hear(event.data));
}

function toggleUtc() {
  clock.utc = !clock.utc;
  draw();
}

const details = button => html`
  ${parts.members(state, button)}
  <div class="pair">${sections.quorum(state)}${sections.leftBehind(state)}</div>
  ${sections.upgrade(state)}
  ${sections.backups(state)}
  ${parts.history(state, heard + clock.offset)}
  <div class="pair">
    <section class="card"><h2>Replay lag <small>last hour</small></h2><div id="lag" class="chart"></div></section>
    <section class="card"><h2>Write rate <small>WAL per second</small></h2><div id="writes" class="chart"></div></section>
  </div>
  ${sections.findings(state)}
  ${sections.journal(state)}`;

const page = (stale, button) => html`
  <header>
    <p class="brand"><img src="console/icon.svg" alt="" width="28" height="28"><span>Matriarch</span><b>${state.cluster}</b></p>
    <p class="source"><span class="pill ${stale ? '' : 'fine'}">${stale ? 'Not live' : 'Live'}</span>
      <span>as seen by <b>${state.served_by}</b>, ${time(heard + clock.offset)}</span>
      <button aria-pressed=${clock.utc} @click=${toggleUtc}>UTC</button></p>
  </header>
  <main class=${stale ? 'stale' : ''}>
    ${stale ? html`<p class="banner lost"><span><b role="alert">No updates from ${state.served_by}.</b>
      This state is ${duration(Math.round((Date.now() - heard) / 1000))} old. Reconnecting; you can also open this page on any other member.</span></p>` : nothing}
    ${sections.banners(state, button)}
    ${sections.verdict(state, stale)}
    ${sections.leadership(state)}
    ${parts ? details(button) : nothing}
  </main>
  <footer>Matriarch ${state.version} · times in ${clock.utc ? 'UTC' : 'your time zone'} · <a href="console/licences.txt">licences</a></footer>
  ${parts?.actionDialog(state, stale)}${parts?.outageDialog()}`;

function draw() {
  if (!state) {
    render(html`<main><p class="banner" role="status">Waiting for the agent…</p></main>`, document.body);
    return;
  }
  const stale = document.hidden || Date.now() - heard > STALE_MS;
  document.title = `${stale ? '' : `${sections.headline(state)} · `}${state.cluster} · Matriarch`;
  render(page(stale, parts?.actionButton(state, stale) ?? (() => nothing)), document.body);
  parts?.update(state, stale);
  loading ??= requestAnimationFrame(() => setTimeout(loadParts));
}

async function loadParts() {
  parts = Object.assign({}, ...await Promise.all(['./members.js', './history.js', './actions.js', './curves.js'].map(name => import(name))));
  draw();
}

addEventListener('redraw', draw);
document.addEventListener('visibilitychange', () => {
  connect();
  draw();
});
// EventSource does not notice a connection that hangs, and gives up after an error status.
setInterval(() => {
  if (Date.now() - Math.max(heard, connected) > RECONNECT_MS) connect();
  if (Date.now() - heard > STALE_MS) draw();
}, 1000);
connect();
