// Polls the cluster's status, more often during an election, and renders the result.

import { listenToChanges, manage, showChanges } from './changes.js';
import { listenToHistory, showHistory } from './history.js';
import { showMembers } from './members.js';
import { showRing } from './ring.js';
import { Denied, Source } from './source.js';
import { metricsOf, showSummary, mergeReports } from './summary.js';
import { byId, clock, setText, shortener } from './words.js';

const POLL_INTERVAL_MILLIS = 500;
const ELECTION_POLL_INTERVAL_MILLIS = 100;

const source = new Source();
let timer = 0;
let lastResponseTime = 0;

function show(state) {
  const cluster = mergeReports(state);
  const name = shortener(state.members.map((member) => member.address));
  const metrics = metricsOf(cluster);
  showSummary(cluster, metrics, name);
  showRing(cluster, name);
  showChanges(cluster);
  showMembers(cluster, metrics, source.mayChange?.size > 0, manage);
  showHistory(state, source.events, name);
  return cluster.leaderMember ? POLL_INTERVAL_MILLIS : ELECTION_POLL_INTERVAL_MILLIS;
}

function reveal(part) {
  byId('cluster').hidden = part !== 'cluster';
  byId('login').hidden = part !== 'login';
}

function notice(text) {
  byId('notice').hidden = !text;
  setText(byId('notice'), text);
  byId('cluster').classList.toggle('old', Boolean(text) && !source.isAnswered);
}

async function poll() {
  clearTimeout(timer);
  let pause = POLL_INTERVAL_MILLIS;
  try {
    const state = await source.ask();
    source.isAnswered = true;
    lastResponseTime = Date.now();
    reveal('cluster');
    pause = show(state);
    setText(byId('source'), `reported by ${state.node}`);
    notice(source.isHome ? '' : `${location.host} is not responding. Showing the status from ${state.node}.`);
    byId('leave').hidden = !source.authorization;
  } catch (problem) {
    if (problem instanceof Denied) {
      askForPassword(problem.message.trim());
      return;
    }
    source.isAnswered = false;
    notice(lastResponseTime ? `No member is responding. Showing the status as of ${clock.format(lastResponseTime)}.` : `${location.host} is not responding.`);
  }
  if (!document.hidden) timer = setTimeout(poll, pause);
}

function askForPassword(refusal) {
  source.logout();
  reveal('login');
  notice('');
  setText(byId('source'), location.host);
  setText(byId('refused'), refusal && `Login refused: ${refusal}`);
  byId('leave').hidden = true;
  byId(refusal ? 'password' : 'user').focus();
}

byId('login').addEventListener('submit', (event) => {
  event.preventDefault();
  source.login(byId('user').value, byId('password').value);
  byId('password').value = '';
  poll();
});
byId('leave').addEventListener('click', () => {
  source.logout();
  poll();
});
document.addEventListener('visibilitychange', () => document.hidden || poll());
listenToChanges(source);
listenToHistory(source);
poll();
