// Asks again and again, more often during an election, and shows what comes.

import { listenToChanges, manage, showChanges } from './changes.js';
import { listenToHistory, showHistory } from './history.js';
import { showMembers } from './members.js';
import { showRing } from './ring.js';
import { Denied, Source } from './source.js';
import { paceOf, showSummary, understand } from './summary.js';
import { byId, clock, say, shortener } from './words.js';

const CALM = 500;
const ELECTION = 100;

const source = new Source();
let timer = 0;
let heard = 0;

function show(state) {
  const cluster = understand(state);
  const name = shortener(state.members.map((member) => member.address));
  const pace = paceOf(cluster);
  showSummary(cluster, pace, name);
  showRing(cluster, name);
  showChanges(cluster);
  showMembers(cluster, pace, source.mayChange?.size > 0, manage);
  showHistory(state, source.events, name);
  return cluster.head ? CALM : ELECTION;
}

function reveal(part) {
  byId('cluster').hidden = part !== 'cluster';
  byId('login').hidden = part !== 'login';
}

function notice(text) {
  byId('notice').hidden = !text;
  say(byId('notice'), text);
  byId('cluster').classList.toggle('old', Boolean(text) && !source.isAnswered);
}

async function round() {
  clearTimeout(timer);
  let pause = CALM;
  try {
    const state = await source.ask();
    source.isAnswered = true;
    heard = Date.now();
    reveal('cluster');
    pause = show(state);
    say(byId('source'), `as ${state.node} sees it`);
    notice(source.isHome ? '' : `${location.host} does not answer. This is what ${state.node} reports.`);
    byId('leave').hidden = !source.authorization;
  } catch (problem) {
    if (problem instanceof Denied) {
      askForPassword(problem.message.trim());
      return;
    }
    source.isAnswered = false;
    notice(heard ? `No member answers. This is the state at ${clock.format(heard)}.` : `${location.host} does not answer.`);
  }
  if (!document.hidden) timer = setTimeout(round, pause);
}

function askForPassword(refusal) {
  source.logout();
  reveal('login');
  notice('');
  say(byId('source'), location.host);
  say(byId('refused'), refusal && `Login refused: ${refusal}`);
  byId('leave').hidden = true;
  byId(refusal ? 'password' : 'user').focus();
}

byId('login').addEventListener('submit', (event) => {
  event.preventDefault();
  source.login(byId('user').value, byId('password').value);
  byId('password').value = '';
  round();
});
byId('leave').addEventListener('click', () => {
  source.logout();
  round();
});
document.addEventListener('visibilitychange', () => document.hidden || round());
listenToChanges(source);
listenToHistory(source);
round();
