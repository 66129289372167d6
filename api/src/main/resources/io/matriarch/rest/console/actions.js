// The dialog of an action: login, the configuration where that is edited, the plan with its confirmation, and progress until the end.
import {html, nothing} from './lit-html.js';
import {command, redraw, request, sentence} from './format.js';
import {progress, role} from './members.js';

const LABELS = {switchover: 'Switch over', restart: 'Restart', reinitialize: 'Reinitialize', pause: 'Pause', resume: 'Resume', config: 'Edit configuration'};
const POLL_MS = 700;

/** The login stays in this variable alone, and ends with the page. */
let authorization;
let current;

const dialog = () => document.getElementById('action');
const title = (action, member) => [LABELS[action], action === 'switchover' && 'to', member].filter(Boolean).join(' ');
const isObject = value => value !== null && typeof value === 'object' && !Array.isArray(value);
const post = (path, fields) => request(path, {
  method: 'POST', headers: {Authorization: authorization, 'Content-Type': 'application/json'}, body: JSON.stringify(fields),
});

/** The patch holds only what was edited, so that it keeps what somebody else has changed meanwhile. */
function patch(before, after) {
  return Object.fromEntries(Object.keys({...before, ...after}).flatMap(key => {
    if (isObject(before[key]) && isObject(after[key])) {
      const inner = patch(before[key], after[key]);
      return Object.keys(inner).length ? [[key, inner]] : [];
    }
    return JSON.stringify(before[key]) === JSON.stringify(after[key]) ? [] : [[key, after[key] ?? null]];
  }));
}

/** Runs one step of a dialog, shows its failure there, and moves the focus to what comes next. */
async function advance(run, step) {
  Object.assign(run, {busy: true, error: null});
  redraw();
  try {
    await step(run);
  } catch (error) {
    run.error = error.message;
    if (error.status === 401) {
      authorization = undefined;
      run.stage = 'login';
    }
  }
  run.busy = false;
  redraw();
  if (run === current) (dialog().querySelector('input, textarea') ?? dialog().querySelector('.close')).focus();
}

async function plan(run) {
  if (authorization) Object.assign(run, {plan: await post('plan', run.fields), stage: 'plan', typed: ''});
  else run.stage = 'login';
}

async function edit(run) {
  run.config ??= await request('../config');
  run.text ??= JSON.stringify(run.config, null, 2);
  run.stage = 'edit';
}

async function follow(run, id) {
  while (run === current && run.progress.state === 'running') {
    try {
      Object.assign(run, {progress: await request(`action?id=${id}`), error: null});
    } catch (error) {
      run.error = error.message;
      if (error.status === 404) run.progress.state = 'unknown';
    }
    redraw();
    await new Promise(resolve => setTimeout(resolve, POLL_MS));
  }
}

const SUBMIT = {
  login(run, form) {
    authorization = `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`${form.get('user')}:${form.get('password')}`)))}`;
    return plan(run);
  },
  edit(run, form) {
    run.text = form.get('config');
    const edited = JSON.parse(run.text);
    if (!isObject(edited)) throw new Error('The configuration must be a JSON object.');
    run.fields.patch = patch(run.config, edited);
    if (!Object.keys(run.fields.patch).length) throw new Error('Nothing was changed.');
    return plan(run);
  },
  async plan(run) {
    run.stage = null; // a plan is used once, also when the answer is lost
    const {id} = await post('action', {...run.fields, confirm: run.typed}).catch(error => {
      throw error.status ? error : new Error(`${error.message} Check the event journal to see whether the action started.`);
    });
    Object.assign(run, {stage: 'progress', progress: {state: 'running', lines: []}});
    follow(run, id);
  },
};

function open(fields) {
  current = {fields};
  advance(current, fields.action === 'config' ? edit : plan);
  dialog().showModal();
}

function closed() {
  if (dialog().open) return;
  current = undefined;
  redraw();
}

/** Makes the function with which sections place their buttons. */
export const actionButton = (state, stale) => (action, member) => !state.actions.allowed ? nothing : html`
  <button aria-label=${title(action, member)} ?disabled=${stale || !state.view.quorum}
    @click=${() => open({cluster: state.cluster, action, member})}>${LABELS[action]}</button>`;

const find = (state, name) => state.members.find(member => member.name === name);
const roleOf = (state, name) => find(state, name) ? role(find(state, name)) : 'unknown';

const BODY = {
  login: () => html`
    <p>Log in with the credentials of <code>restapi.authentication</code>. The plan is shown before anything is changed.</p>
    <label>User<input name="user" autocomplete="username" autocapitalize="off" required></label>
    <label>Password<input name="password" type="password" autocomplete="current-password"></label>`,
  edit: run => html`<label>Dynamic configuration, as JSON<textarea name="config" rows="16" spellcheck="false" .value=${run.text}></textarea></label>`,
  plan: (run, state) => html`
    <div id="plan" class="stack">
      ${run.plan.possible ? html`
        <p class="note"><b>Plan: ${run.plan.summary}</b><br>${run.plan.outcome}</p>
        <ol class="steps">${run.plan.steps.map(step => html`<li>${sentence(step)}</li>`)}</ol>`
      : html`<p class="note down"><b>This would be refused:</b> ${run.plan.refusal}</p>`}
      ${run.fields.patch ? html`<pre>${JSON.stringify(run.fields.patch, null, 2)}</pre>` : nothing}
      ${run.plan.remarks.map(remark => html`<p>${sentence(remark)}</p>`)}
    </div>
    ${run.plan.possible ? command(run.plan.command) : nothing}
    ${run.plan.possible && run.plan.confirm ? html`
      <label><span>This ${run.fields.action === 'reinitialize' ? 'deletes the data' : 'disconnects the clients'} of <b>${run.plan.confirm}</b>
        (${roleOf(state, run.plan.confirm)}) in cluster <b>${run.fields.cluster}</b>. Type <b>${run.plan.confirm}</b> to confirm.</span>
        <input autocomplete="off" autocapitalize="off" spellcheck="false" aria-describedby="plan"
          @input=${event => { run.typed = event.target.value; redraw(); }}></label>` : nothing}`,
  progress(run, state) {
    const work = find(state, run.fields.member)?.work;
    const [level, word] = {running: ['', 'In progress. The action continues if you close this dialog.'], done: ['fine', 'Done.'], failed: ['down', 'Not completed.'],
      unknown: ['degraded', 'The outcome is unknown. Check the event journal.']}[run.progress.state];
    return html`
      <div class="stack" role="status"><p class="note ${level}"><b>${word}</b></p>
        <ul class="lines">${run.progress.lines.map(line => html`<li>${line}</li>`)}</ul></div>
      ${run.progress.state !== 'running' ? nothing : work ? progress(work) : html`<progress aria-label="in progress"></progress>`}`;
  },
};

function form(run, state, stale) {
  const {cluster, action, member} = run.fields;
  const planned = run.stage === 'plan';
  const submit = event => {
    event.preventDefault();
    const values = new FormData(event.target);
    advance(run, () => SUBMIT[run.stage](run, values));
  };
  return html`
    <form class="stack" @submit=${submit}>
      <h2 id="action-title">${title(action, member)}</h2>
      <p class="pills"><span class="pill">Cluster <b>${cluster}</b></span>
        ${member ? html`<span class="pill">Member <b>${member}</b></span><span class="pill">Role <b>${roleOf(state, member)}</b></span>` : nothing}</p>
      ${BODY[run.stage]?.(run, state)}
      ${run.busy ? html`<progress aria-label="waiting for the agent"></progress>` : nothing}
      ${run.error || stale ? html`<p class="note down" role="alert">${run.error ?? `No updates from ${state.served_by}.`}</p>` : nothing}
      <div class="buttons">
        ${planned && action === 'config' ? html`<button type="button" @click=${() => advance(run, edit)}>Back</button>` : nothing}
        <button type="button" class="close" @click=${() => dialog().close()}>${SUBMIT[run.stage] ? 'Cancel' : 'Close'}</button>
        ${SUBMIT[run.stage] && (!planned || run.plan.possible) ? html`
          <button class=${planned && run.plan.confirm ? 'danger' : 'main'} ?disabled=${run.busy || stale || (planned && run.typed !== (run.plan.confirm ?? ''))}>
            ${!planned ? 'Show the plan' : action === 'config' ? 'Apply' : LABELS[action]}</button>` : nothing}
      </div>
    </form>`;
}

export const actionDialog = (state, stale) => html`
  <dialog id="action" aria-labelledby="action-title" @close=${closed}>${current ? form(current, state, stale) : nothing}</dialog>`;
