// Polls the cluster's status, more often during an election, and renders the result.

import { listenToChanges, manage, showChanges } from './changes.js';
import { listenToCharts, offerCharts, showCharts } from './charts.js';
import { forgetData, listenToData, offerData } from './data.js';
import { showGroups } from './groups.js';
import { listenToHistory, showHistory } from './history.js';
import { showMembers } from './members.js';
import { showProblems, showStandby } from './problems.js';
import { showRing } from './ring.js';
import { Denied, Refused, Source } from './source.js';
import { metricsOf, showSummary, mergeReports } from './summary.js';
import { byId, clock, setText, shortener } from './words.js';

const POLL_INTERVAL_MILLIS = 500;
const ELECTION_POLL_INTERVAL_MILLIS = 100;
const HISTORY_POLL_INTERVAL_MILLIS = 5000;

const source = new Source();
let timer = 0;
let lastResponseTime = 0;
let lastHistoryTime = 0;
let nameAt = (address) => address;

function show(state) {
  const cluster = mergeReports(state);
  const shortName = shortener(state.members);
  const metrics = metricsOf(cluster);
  showSummary(cluster, metrics);
  showProblems(cluster);
  byId('cluster').classList.toggle('no-members', !state.members.length);
  byId('cluster').classList.toggle('with-groups', Boolean(state.groups));
  showRing(cluster, shortName);
  showChanges(cluster);
  showMembers(cluster, metrics, source.mayChange?.size > 0, manage);
  showGroups(cluster, shortName);
  offerCharts(cluster);
  showHistory(cluster, source.events);
  nameAt = cluster.nameAt;
  return cluster.leaderMember ? POLL_INTERVAL_MILLIS : ELECTION_POLL_INTERVAL_MILLIS;
}

async function pollHistory() {
  if (Date.now() - lastHistoryTime < HISTORY_POLL_INTERVAL_MILLIS) return;
  lastHistoryTime = Date.now();
  const history = await source.history().catch(() => null);
  byId('hour').hidden = !history;
  if (!history) return;
  const { program, version, huck_version: huck } = history;
  setText(byId('program'), program ? (version === huck ? `Huck ${program}` : program) : 'Huck');
  setText(byId('version'), version === huck ? version : `${version} on Huck ${huck}`);
  showCharts(history);
  if (program === 'clone') source.standby().then(showStandby, () => showStandby(null));
  await offerData(program);
  if (byId('login').hidden) reveal('cluster');
}

function reveal(part) {
  const isData = part === 'cluster' && location.hash === '#data' && !byId('tabs').hidden;
  byId('cluster').hidden = part !== 'cluster' || isData;
  byId('data').hidden = !isData;
  byId('login').hidden = part !== 'login';
  [...byId('tabs').children].forEach((tab, i) => (tab.ariaCurrent = i === Number(isData) ? 'page' : null));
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
    pollHistory();
    setText(byId('source'), `reported by ${nameAt(state.node)}`);
    notice(source.isHome ? '' : `${location.host} is not responding. Showing the status from ${nameAt(state.node)}.`);
    byId('leave').hidden = !source.authorization;
  } catch (problem) {
    if (problem instanceof Denied) {
      askForPassword(problem.message.trim());
      return;
    }
    source.isAnswered = false;
    if (problem instanceof Refused) notice(`The node refuses this page: ${problem.message}`);
    else notice(lastResponseTime ? `No member is responding. Showing the status as of ${clock.format(lastResponseTime)}.` : `${location.host} is not responding.`);
  }
  if (!document.hidden) timer = setTimeout(poll, pause);
}

function askForPassword(refusal) {
  source.logout();
  forgetData();
  lastHistoryTime = 0;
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
  forgetData();
  poll();
});
document.addEventListener('visibilitychange', () => document.hidden || poll());
addEventListener('hashchange', () => byId('login').hidden && reveal('cluster'));
listenToData(source);
listenToChanges(source);
listenToCharts(source);
listenToHistory(source);
poll();
