// The members as cards, always in the order of their names, with the arrows of replication between them.
import {html, svg, nothing} from './lit-html.js';
import {bytes, capital, colour, duration} from './format.js';
import {mark} from './sections.js';

const MOST_IN_A_ROW = 4;

export function role(member) {
  if (!member.answers && !member.leads) return 'unknown';
  if (member.role === 'primary' && !member.leads && member.state !== 'running') return 'was primary';
  return {standby_leader: 'standby leader', uninitialized: 'no data yet'}[member.role] ?? member.role;
}

const lag = member => member.lag_bytes === null ? 'unknown'
  : bytes(member.lag_bytes) + (member.lag_seconds === null ? '' : ` · ${duration(member.lag_seconds)}`);

export const progress = work => html`
  <div class="work">
    <p><b>${capital(work.what)}</b><span>${work.done === null ? 'size unknown' : `${Math.round(work.done * 100)} %`}</span></p>
    <progress aria-label=${work.what} value=${work.done ?? nothing}></progress>
    <p><span>${work.bytes_left ? `${bytes(work.bytes_left)} remaining` : ''}</span><span>${work.seconds_left ? `about ${duration(work.seconds_left)} left` : ''}</span></p>
  </div>`;

function edges(state) {
  const leader = state.members.find(member => member.leads && member.answers);
  return state.members.map((member, to) => {
    const from = state.members.findIndex(other => other.name === (member.from ?? leader?.name));
    if (state.members[from]?.seen_by[member.name] === false) return {from, to, kind: 'broken', label: 'no contact'};
    if (member.work) return {from, to, kind: 'behind', label: member.work.what};
    if (member.streaming) return {from, to, kind: member.lag_forbids ? 'behind' : 'streams', label: `lag ${lag(member)}`};
    return {from, to, kind: 'broken', label: member.answers ? 'not streaming' : 'no answer'};
  }).filter(({from, to}) => from >= 0 && from !== to && !state.members[to].leads);
}

/** The arrows, above a row of cards or left of a column. All cards have one size, so per cent place them; longer arrows run further out. */
function arrows(all, count, across) {
  const depth = across ? 56 : 30;
  const line = (along1, out1, along2, out2) => across ? svg`<line x1="${along1}%" y1=${out1} x2="${along2}%" y2=${out2} />`
    : svg`<line y1="${along1}%" x1=${out1} y2="${along2}%" x2=${out2} />`;
  const longest = Math.max(2, ...all.map(({from, to}) => Math.abs(to - from)));
  return html`<svg class="arrows ${across ? 'across' : 'along'}" aria-hidden="true">${all.map(({from, to, kind, label}) => {
    const reach = Math.abs(to - from) / longest;
    const start = (from + 0.5 + Math.sign(to - from) * (0.16 - 0.12 * reach)) / count * 100;
    const end = (to + 0.5) / count * 100;
    const lane = Math.round(depth * 0.8 * (1.1 - reach));
    return svg`<g class=${kind}>${line(start, depth, start, lane)}${line(start, lane, end, lane)}${line(end, lane, end, depth - 8)}${across
      ? svg`<svg x="${end}%" y=${depth}><path d="M-6-11h12L0-1z"/><text x=${to > from ? 12 : -12} y="-12" text-anchor=${to > from ? 'start' : 'end'}>${label}</text></svg>`
      : svg`<svg y="${end}%" x=${depth}><path d="M-10-6v12L-1 0z"/></svg>`}</g>`;
  })}</svg>`;
}

function status(member) {
  if (!member.answers) return 'does not answer';
  if (member.streaming) return member.from ? `streaming from ${member.from}` : 'streaming';
  return member.state === 'running' && member.role === 'replica' ? 'running, not streaming' : member.state;
}

const fact = (name, value, alarm) => html`<dt>${name}</dt><dd class=${alarm ? 'alarm' : ''}>${value}</dd>`;

const card = (state, member, button) => html`
  <article class="card member ${member.leads ? 'leads' : ''} ${member.answers ? '' : 'silent'}" aria-label=${member.name}>
    <div class="title"><h3><i class="swatch c${colour(state, member.name)}"></i>${member.name}</h3><span class="role">${role(member)}</span></div>
    <p class="host">${member.host ?? 'its member key has expired'}</p>
    <dl>
      ${fact('State', status(member), !member.answers)}
      ${member.site ? fact('Site', member.site) : nothing}
      ${member.leads || member.lag_bytes === null ? nothing
        : [fact('Lag', lag(member), member.lag_forbids), fact('Sync', member.sync ? 'synchronous' : 'asynchronous')]}
      ${member.timeline && member.answers ? fact('Timeline', member.timeline) : nothing}
      ${member.pending_restart ? fact('Restart', 'pending') : nothing}
      ${Object.keys(member.tags).length ? fact('Tags', Object.entries(member.tags).map(([tag, value]) => value === true ? tag : `${tag}: ${JSON.stringify(value)}`).join(', ')) : nothing}
      ${state.members.length > 1 ? fact('Seen by', html`<span class="pills">${Object.entries(member.seen_by).filter(([name]) => name !== member.name)
        .map(([name, yes]) => mark(name, yes))}</span>`) : nothing}
    </dl>
    ${member.problem ? html`<p class="alarm">${member.problem}</p>` : nothing}
    ${member.work ? progress(member.work) : nothing}
    ${state.actions.allowed && member.answers && (member.work?.what ?? 'replay') === 'replay' ? html`<div class="buttons">${member.leads || !state.leader ? nothing : button('switchover', member.name)}
      ${button('restart', member.name)}${member.leads || !state.leader ? nothing : button('reinitialize', member.name)}</div>` : nothing}
  </article>`;

export function members(state, button) {
  const count = state.members.length;
  const all = edges(state);
  return html`
    <section>
      <div class="title"><h2>Members</h2>
        ${state.actions.allowed ? html`<div class="buttons">${state.pause ? nothing : button('pause')}${button('config')}</div>`
        : html`<small>Read-only. ${state.actions.why_not}</small>`}</div>
      <div class="topology ${count > MOST_IN_A_ROW ? '' : 'row'}">
        ${all.length ? [arrows(all, count, true), arrows(all, count, false)] : nothing}
        <div class="members">${state.members.map(member => card(state, member, button))}</div>
      </div>
    </section>`;
}
