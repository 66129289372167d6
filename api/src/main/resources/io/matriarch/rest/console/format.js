// Figures, times and commands as the page shows them. Everything from the agent goes into the page as text.
import {html} from './lit-html.js';

const MOMENT = /(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d))/;
const UNITS = ['bytes', 'kB', 'MB', 'GB', 'TB', 'PB'];

/** The clock is the agent's, since the viewer's may be wrong. */
export const clock = {utc: false, offset: 0, now: () => Date.now() + clock.offset};

export const redraw = () => dispatchEvent(new Event('redraw'));
export const capital = text => text.charAt(0).toUpperCase() + text.slice(1);

export function bytes(count) {
  const unit = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, count)) / 10));
  const number = count / 1024 ** unit;
  return `${Number(number.toFixed(unit && number < 10 ? 1 : 0))} ${UNITS[unit]}`;
}

export function duration(seconds) {
  const whole = Math.round(seconds);
  if (seconds < 10) return `${Number(seconds.toFixed(1))} s`;
  if (whole < 60) return `${whole} s`;
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${whole % 60} s`;
  if (whole < 172800) return `${Math.floor(whole / 3600)} h ${Math.floor(whole / 60) % 60} min`;
  return `${Math.floor(whole / 86400)} days`;
}

/** A lower bound can be far below the length, for example if all nodes were off. */
export const outageLength = outage =>
  outage.lower_bound ? `an unknown time (at least ${duration(outage.seconds)})` : duration(outage.seconds);

export const age = moment => duration(Math.max(0, Math.floor((clock.now() - Date.parse(moment)) / 1000)));

/** The date and the time of day in the chosen zone. */
export function dateAndTime(moment) {
  const date = new Date(moment);
  return new Date(date - (clock.utc ? 0 : date.getTimezoneOffset() * 60000)).toISOString().slice(0, 19).split('T');
}

export function time(moment) {
  if (Number.isNaN(new Date(moment).getTime())) return moment;
  const [day, hour] = dateAndTime(moment);
  const utc = new Date(moment).toISOString();
  return html`<time datetime=${utc} title="${utc.slice(0, 19).replace('T', ' ')} UTC">${day === dateAndTime(clock.now())[0] ? hour : `${day} ${hour}`}</time>`;
}

/** A sentence of the agent, with its moments in the chosen zone. */
export const sentence = text => text.split(MOMENT).map((part, i) => i % 2 ? time(part) : part);

/** The clipboard API is missing on plain HTTP, so the selection is copied. */
function copy({currentTarget: button}) {
  getSelection().selectAllChildren(button.previousElementSibling);
  button.textContent = document.execCommand('copy') ? 'Copied' : 'Selected';
  setTimeout(() => { button.textContent = 'Copy'; }, 1500);
}

export const command = text => html`<span class="command"><code>${text}</code><button type="button" aria-label="Copy ${text}" @click=${copy}>Copy</button></span>`;

/** The number of a member's colour, the same in cards, strip and curves; 0 for a former member. */
export const colour = (state, name) => state.members.findIndex(member => member.name === name) % 6 + 1;

/** Fetches a document of the agent. A failure has the agent's reason as its message, and its status where there was an answer. */
export async function request(path, options = {}) {
  const response = await fetch(new URL(path, import.meta.url), {signal: AbortSignal.timeout(20000), ...options})
    .catch(cause => { throw new Error('The agent does not respond.', {cause}); });
  if (response.ok) return response.json();
  const reason = response.headers.get('Content-Type') === 'application/json' ? (await response.json()).error : await response.text();
  throw Object.assign(new Error(reason || `The agent returned status ${response.status}.`), {status: response.status});
}
