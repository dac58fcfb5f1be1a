// The tab Call: offers a form for each method of a typed service, from the service's OpenAPI document, and shows the outcome.

import { askFirst } from './confirm.js';
import { Form, Invalid } from './form.js';
import { explain, source } from './source.js';
import { addTab, go, linkTo } from './tabs.js';
import { byId, clock, count, element, setText } from './words.js';

const DEFAULT_GROUP = 'default';
const TIMEOUT_MILLIS = 60_000;
const WAITING_TIMEOUT_MILLIS = 24 * 3600_000;
const MAX_SHOWN_LENGTH = 100_000;

/** With these statuses, the node has refused a call before it ran. */
const NOT_DONE = [401, 403, 404, 405, 413, 415, 421, 503];

/** A method of a group, with its form and its last call, by "group/method". It is kept while the user looks at something else. */
const consoles = new Map();
let shown = null;
let latestShow = 0;

const rootOf = (group) => (group === DEFAULT_GROUP ? '' : `/groups/${encodeURIComponent(group)}`);

/** crypto.randomUUID needs HTTPS. */
const newKey = () => `page-${[...crypto.getRandomValues(new Uint8Array(16))].map((each) => each.toString(16).padStart(2, '0')).join('')}`;

function methodsOf({ paths }) {
  return Object.entries(paths)
    .filter(([path]) => path.startsWith('/call/'))
    .map(([path, { post }]) => ({
      path,
      name: post.operationId,
      summary: post.summary ?? '',
      isWrite: post['x-huck-kind'] === 'write',
      waits: Boolean(post['x-huck-waits']),
      schema: post.requestBody?.content['application/json'].schema ?? {},
    }))
    .sort((one, other) => one.name.localeCompare(other.name));
}

function listMethods(methods, group, chosen) {
  const parts = [['Reads', false], ['Writes', true]].flatMap(([title, isWrite]) => {
    const links = methods.filter((method) => method.isWrite === isWrite).map(({ name, summary }) => {
      const link = element('a', '', name);
      return Object.assign(link, { href: linkTo('call', { group, method: name }), title: summary, ariaCurrent: name === chosen?.name ? 'page' : null });
    });
    return links.length ? [element('h3', '', title), ...links] : [];
  });
  const hadFocus = byId('methods').contains(document.activeElement);
  byId('methods').replaceChildren(...parts);
  if (hadFocus) byId('methods').querySelector('[aria-current]')?.focus();
}

/** An upgrade may have changed a method, whose form then starts again. */
function consoleOf(group, method, components) {
  const id = `${group}/${method.name}`;
  const version = JSON.stringify([method, components]);
  const known = consoles.get(id);
  if (known?.version !== version && !known?.running) {
    consoles.set(id, { group, method, version, editor: new Form(components).fields(method.schema), call: null, running: null, outcome: null });
  }
  return consoles.get(id);
}

async function show(params) {
  const number = ++latestShow;
  const wanted = params.get('method');
  byId('method').inert = true;
  try {
    const groups = await source.json('/page/services');
    if (number !== latestShow) return;
    const group = params.get('group') ?? groups[0] ?? DEFAULT_GROUP;
    const choices = groups.includes(group) ? groups : [group, ...groups];
    byId('call-group').replaceChildren(...choices.map((name) => new Option(name, name, false, name === group)));
    byId('call-groups').hidden = choices.length === 1 && group === DEFAULT_GROUP;
    const api = await source.json(`${rootOf(group)}/openapi.json`);
    if (number !== latestShow) return;
    const methods = methodsOf(api);
    const method = wanted ? methods.find(({ name }) => name === wanted) : (methods.find(({ isWrite }) => !isWrite) ?? methods[0]);
    setText(byId('service'), api.info.title);
    listMethods(methods, params.get('group'), method);
    setText(byId('no-call'), method ? '' : `${api.info.title} has no method ${wanted ? `“${wanted}”` : 'for clients'}.`);
    showConsole(method && consoleOf(group, method, api.components?.schemas));
  } catch (problem) {
    if (number !== latestShow) return;
    clear();
    setText(byId('no-call'), explain(problem));
  }
}

function clear() {
  ['service', 'no-call'].forEach((id) => setText(byId(id), ''));
  byId('methods').replaceChildren();
  showConsole(null);
}

function showConsole(chosen) {
  shown = chosen;
  byId('method').hidden = !chosen;
  byId('method').inert = false;
  byId('parameters').replaceChildren(...(chosen ? [chosen.editor.node] : []));
  if (chosen) {
    const { name, summary, isWrite, waits } = chosen.method;
    setText(byId('method-name'), name);
    setText(byId('method-kind'), waits ? 'write that may wait' : isWrite ? 'write' : 'read');
    setText(byId('method-summary'), summary);
    setText(byId('send'), isWrite ? 'Call …' : 'Call');
  }
  showOutcome();
}

function showOutcome() {
  const { running, outcome } = shown ?? {};
  const { title = '', text = '', json = '', tone = '', mayRepeat = false } = outcome ?? {};
  byId('send').disabled = Boolean(running);
  byId('cancel').hidden = !running;
  byId('repeat').hidden = Boolean(running) || !mayRepeat;
  byId('result').hidden = !outcome;
  byId('result').className = tone;
  setText(byId('result-title'), title);
  setText(byId('result-time'), outcome?.time ?? '');
  setText(byId('result-text'), text);
  const isCut = json.length > MAX_SHOWN_LENGTH && !outcome.isOpened;
  setText(byId('result-json'), isCut ? `${json.slice(0, MAX_SHOWN_LENGTH)}…` : json);
  byId('result-all').hidden = !isCut;
  setText(byId('result-all'), `Show all ${count(json.length)} characters`);
}

function markInvalid(node) {
  byId('parameters').querySelectorAll('[aria-invalid]').forEach((each) => (each.ariaInvalid = null));
  const input = node?.matches('input, textarea, select') ? node : node?.querySelector('input, textarea, select');
  if (!input) return;
  input.ariaInvalid = 'true';
  input.focus();
}

/** Invisible characters, such as those that reverse the direction of text, become escapes. */
function format(value) {
  const escape = (found) => found.split('').map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`).join('');
  return JSON.stringify(value, null, 2).replace(/(?![ \n])[\p{Cc}\p{Cf}\p{Z}]/gu, escape);
}

function unknownOutcome({ method }, reason) {
  if (!method.isWrite) return { title: 'No result', text: reason, tone: 'bad' };
  const text = `${reason} Trying again is safe: the write takes effect only once.`;
  return { title: 'May have been done', text, tone: 'risk', mayRepeat: true };
}

async function outcomeOf(target, response) {
  if (response.status === 204) return { title: 'Done' };
  if (response.ok) return { title: 'Result', json: format(await response.json()) };
  const isProblem = response.headers.get('content-type')?.includes('problem+json');
  if (!isProblem) return unknownOutcome(target, `${location.host} has answered with the status ${response.status}.`); // That was a proxy.
  const { exception, fields, detail, pointer } = await response.json();
  if (exception) return { title: `Exception ${exception}`, text: detail, json: Object.keys(fields).length ? format(fields) : '', tone: 'risk' };
  if (response.status === 504) return unknownOutcome(target, sentence(detail));
  if (pointer && target === shown) {
    markInvalid(target.editor.find(pointer.split('/').slice(1).map((part) => decodeURIComponent(part).replaceAll('~1', '/').replaceAll('~0', '~'))));
  }
  const isRefused = NOT_DONE.includes(response.status) || Boolean(pointer);
  // A refusal of a repetition says nothing about the earlier attempt.
  if (isRefused && target.call.isUnknown) return unknownOutcome(target, sentence(detail));
  return { title: isRefused ? 'Not done' : 'Failed', text: detail, tone: 'bad', mayRepeat: response.status === 503 };
}

const sentence = (text) => (/[.!?]$/.test(text) ? text : `${text}.`);

/** Sends the console's call. Each attempt of a write has the same idempotency key. */
async function send(target) {
  const { group, method, call } = target;
  const start = performance.now();
  target.running = new AbortController();
  target.outcome = { title: method.waits ? 'Waiting …' : 'Calling …' };
  const { signal } = target.running;
  showOutcome();
  try {
    const response = await source.fetch(rootOf(group) + method.path, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...(method.isWrite && { 'idempotency-key': call.key }) },
      body: call.body,
      signal,
      timeoutMillis: method.waits ? WAITING_TIMEOUT_MILLIS : TIMEOUT_MILLIS,
    });
    target.outcome = await outcomeOf(target, response);
  } catch (problem) {
    target.outcome = unknownOutcome(target, signal.aborted ? 'You have cancelled the call.' : explain(problem));
  }
  call.isUnknown = target.outcome.title === 'May have been done';
  target.outcome.time = `at ${clock.format(Date.now())}, after ${count(Math.round(performance.now() - start))} ms`;
  target.running = null;
  showOutcome();
  if (target === shown && !byId('parameters').querySelector('[aria-invalid]')) byId('result-title').scrollIntoView({ block: 'nearest' });
}

async function submit(target) {
  const { group, method, editor } = target;
  let values;
  try {
    values = editor.read();
    markInvalid(null);
    if (target.outcome?.title === 'Not sent') target.outcome = null;
    showOutcome();
  } catch (problem) {
    if (!(problem instanceof Invalid)) throw problem;
    markInvalid(problem.input);
    target.outcome = { title: 'Not sent', text: problem.message, tone: 'bad' };
    showOutcome();
    return;
  }
  const body = JSON.stringify(values);
  // Whoever presses Call again after an unknown outcome means the same call, and not a second one.
  const isRepetition = target.call?.isUnknown && target.call.body === body;
  const question = {
    title: `Call ${method.name}?`,
    text: `This write can change the data of ${group === DEFAULT_GROUP ? 'the service' : `the group ${group}`}.${isRepetition ? ' It repeats the last call, and takes effect only once.' : ''}`,
    detail: Object.keys(values).length ? format(values) : '',
    action: `Call ${method.name}`,
  };
  if (method.isWrite && !(await askFirst(question))) return;
  if (!isRepetition) target.call = { body, key: newKey() };
  await send(target);
}

addTab({
  id: 'call',
  title: 'Call',
  isOffered: async () => (await source.json('/page/services')).length > 0,
  show,
  forget() {
    latestShow++;
    consoles.forEach(({ running }) => running?.abort());
    consoles.clear();
    byId('call-group').replaceChildren();
    clear();
  },
});

byId('method').addEventListener('submit', (event) => {
  event.preventDefault();
  if (!shown.running) submit(shown);
});
byId('cancel').addEventListener('click', () => shown.running?.abort());
byId('repeat').addEventListener('click', () => shown.running || send(shown));
byId('result-all').addEventListener('click', () => {
  shown.outcome.isOpened = true;
  showOutcome();
});
byId('call-group').addEventListener('change', ({ target }) => go('call', { group: target.value }));
