// The sections of the page that are text: each turns a part of the state into a template.
import {html, nothing} from './lit-html.js';
import {age, command, outageLength, sentence, time} from './format.js';

const ICONS = {fine: 'M7 12.5l3.5 3.5L17 9', degraded: 'M12 6.5v7m0 3.9v.1', down: 'M8 8l8 8m0-8l-8 8', stale: 'M7 12h10'};
const SEVERITIES = {critical: 'down', warning: 'degraded'};
const FIRST_EVENTS = 5;

export function headline({verdict}) {
  if (verdict.writes === 'unknown' && verdict.level === 'degraded') return 'Unknown from here';
  if (verdict.level === 'degraded') return verdict.to_do.length ? 'Needs attention' : 'Degraded';
  return verdict.level === 'fine' ? 'Healthy' : 'Act now';
}

const list = lines => lines.length ? html`<ul class="lines">${lines.map(line => html`<li>${sentence(line)}</li>`)}</ul>` : nothing;

export const banners = ({view, pause}, button) => html`
  ${view.sentence ? html`<p class="banner down"><span>${sentence(view.sentence)}</span></p>` : nothing}
  ${pause ? html`<p class="banner paused degraded"><span><b>Paused${pause.since ? ` for ${age(pause.since)}` : ''}</b>${pause.by ? ` by ${pause.by}` : ''}.
    There is no automatic failover.</span>${button('resume')}</p>` : nothing}`;

export function verdict(state, stale) {
  const {level, lines, to_do: toDo} = state.verdict;
  const serious = state.findings.filter(finding => finding.severity !== 'hint').length;
  return html`
    <section class="verdict ${level}">
      <svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><circle cx="12" cy="12" r="12"/><path d=${ICONS[stale ? 'stale' : level]}/></svg>
      <div aria-live="polite" aria-atomic="true">
        <p class="headline">${stale ? 'Last known state' : headline(state)}</p>
        <h1>${sentence(state.verdict.sentence)}</h1>
      </div>
      <div class="detail">
        ${state.no_primary_since && !stale ? html`<p class="counter" role="timer">No writes for <b>${age(state.no_primary_since)}</b>,
          since ${time(state.no_primary_since)}</p>` : nothing}
        ${level === 'fine' && !stale ? html`<p>${state.verdict.since ? `Without interruption for ${age(state.verdict.since)}.` : ''}
          ${serious ? html`<a href="#doctor">The doctor has ${serious} ${serious === 1 ? 'finding' : 'findings'}.</a>` : 'Nothing to do.'}</p>` : nothing}
        ${list(lines)}
        ${toDo.length ? html`<h2>To do${level === 'down' && toDo.length > 1 ? ', best first' : ''}</h2>
          <ol class="steps">${toDo.map(step => html`<li>${sentence(step.text)}${step.on ? ` (on ${step.on})` : ''}
            ${step.command ? command(step.command) : nothing}</li>`)}</ol>` : nothing}
      </div>
    </section>`;
}

export const leadership = ({leader, next, outages: [last]}) => !leader ? nothing : html`
  <div class="pair">
    <section class="card">
      <h2>Current leader</h2>
      <p class="figure">${leader.name} ${leader.since ? html`<small>since ${time(leader.since)}</small>` : nothing}</p>
      <p>${leader.why ? html`Because ${sentence(leader.why)}. Writes stopped for ${outageLength(last)}.
        <button class="link" @click=${async () => (await import('./history.js')).explain(last)}>What happened</button>` : 'The event journal records no earlier leader.'}</p>
    </section>
    <section class="card">
      <h2>If ${leader.name} is lost now</h2>
      ${next.successors.length ? html`
        <p class="figure">${next.successors.join(' or ')} <small>leads after about ${next.seconds} s</small></p>
        <p>${next.lossless ? 'No acknowledged commit is lost.' : 'The most recent commits may be lost: not all wait for a standby.'}
          ${next.majority === 'unknown' ? 'This requires a majority of the store, and it is unknown whether one would be left.' : ''}</p>`
      : html`<p class="figure alarm">No member can take over</p>
        ${next.majority === 'no' ? html`<p>No majority of the Raft voters would be left.</p>` : nothing}`}
      ${list(next.obstacles.map(obstacle => `${obstacle.member} cannot lead: ${obstacle.why}`))}
    </section>
  </div>`;

/** A name with yes, no or unknown, by shape as well as by colour. */
export const mark = (name, yes) => html`<span class="pill ${yes === null ? '' : yes ? 'fine' : 'down'}"><span role="img"
  aria-label=${yes === null ? 'unknown:' : yes ? 'yes:' : 'no:'}>${yes === null ? '?' : yes ? '✓' : '✕'}</span> ${name}</span>`;

export const quorum = ({group, view}) => html`
  <section class="card">
    <h2>Node failures tolerated</h2>
    ${group ? html`
      <p class="figure ${group.may_fail === 0 || !view.quorum ? 'alarm' : ''}">${view.quorum ? ['None', 'One', 'Two', 'Three'][group.may_fail] ?? group.may_fail ?? 'Unknown' : 'No majority'}
        <small>${group.answer === null ? `${group.voters} voters` : `${group.answer} of ${group.voters} voters ${view.quorum ? 'up' : 'reachable from here'}`},
          ${!view.quorum && group.answer > group.voters / 2 ? 'but not connected' : `${Math.floor(group.voters / 2) + 1} needed`}</small></p>
      <p class="pills">${group.peers.map(peer => mark(peer.name + (peer.leader ? ' · Raft leader' : ''), peer.answers))}</p>`
    : html`<p>Unknown: this agent is not a Raft voter.</p>`}
  </section>`;

export function leftBehind(state) {
  const all = [...state.pause ? ['management is paused'] : [], ...state.left_behind];
  return html`<section class="card"><h2>Pending and temporary settings</h2>
    ${all.length ? list(all) : html`<p class="figure">Nothing</p><p>No pause, pending restart, restricting tag or scheduled action.</p>`}</section>`;
}

export const backups = ({backups: status, restore}) => !status && !restore ? nothing : html`
  <section class="card" id="backups">
    <h2>Backups</h2>
    ${status?.from ? html`<p class="figure ${status.gap ? 'alarm' : ''}">${time(status.from)} <small>to</small> ${time(status.to)}</p>` : nothing}
    ${list(status?.lines ?? [])}
    ${restore ? html`<p><b>${sentence(restore.text)}</b> ${restore.step}</p>${command(restore.command)}` : nothing}
  </section>`;

export const upgrade = ({upgrade: open}) => !open ? nothing : html`
  <section class="card" id="upgrade">
    <h2>Major upgrade</h2>
    <p class="figure">${open.from} <small>to</small> ${open.to}</p>
    <p><b>${sentence(open.text)}</b> ${open.step}</p>${command(open.command)}
  </section>`;

const remedy = finding => finding.command
  ? html`${finding.step}${finding.on ? ` (on ${finding.on})` : ''}${command(finding.command)}` : finding.remedy;

export const findings = state => html`
  <section class="card" id="doctor">
    <h2>Doctor <small>findings of two consecutive checks</small></h2>
    ${state.findings.length ? html`<ul class="rows findings">${state.findings.map(finding => html`
      <li><span class="pill ${SEVERITIES[finding.severity] ?? ''}">${finding.severity}</span>
        <div><p><b>${finding.id}</b>${finding.member ? ` on ${finding.member}` : ''}: ${sentence(finding.meaning)}</p>${remedy(finding)}</div></li>`)}</ul>`
    : html`<p>No findings so far. To run all checks now: <code>matriarch doctor</code></p>`}
  </section>`;

const events = some => html`<ol class="rows journal">${some.map(event => html`
  <li>${time(event.time)}<b>${event.member}</b><span>${sentence(event.text)}${event.by ? ` (${event.by})` : ''}</span><code>${event.event}</code></li>`)}</ol>`;

export const journal = state => html`
  <section class="card">
    <h2>Event journal <small>newest first</small></h2>
    ${events(state.events.slice(0, FIRST_EVENTS))}
    ${state.events.length > FIRST_EVENTS ? html`<details><summary>Earlier events</summary>${events(state.events.slice(FIRST_EVENTS))}</details>` : nothing}
  </section>`;
