// Polls the cluster's status, more often during an election, and renders the result.

import { listenToChanges, manage, showChanges } from './changes.js';
import { listenToCharts, offerCharts, showCharts } from './charts.js';
import './data.js';
import './calls.js';
import { showGroups } from './groups.js';
import { listenToHistory, showHistory } from './history.js';
import { showMembers } from './members.js';
import { showProblems, showStandby } from './problems.js';
import { showRing } from './ring.js';
import { Denied, Refused, source } from './source.js';
import { headline, metricsOf, showHeadline, showSummary, mergeReports } from './summary.js';
import { enableTabs, forgetTabs, go, isOnHomeTab, offerTabs } from './tabs.js';
import { byId, clock, linkToPage, named, setText, shortener } from './words.js';

const POLL_INTERVAL_MILLIS = 500;
const ELECTION_POLL_INTERVAL_MILLIS = 100;
const HISTORY_POLL_INTERVAL_MILLIS = 5000;

let timer = 0;
let polls = 0; // Only the latest poll shows its result, so that none appears after a logout.
let lastResponseTime = 0;
let lastHistoryTime = 0;
let lastNotice = '';
let cluster = null;

function show(state) {
  cluster = mergeReports(state);
  const shortName = shortener(state.members);
  const metrics = metricsOf(cluster);
  showSummary(cluster, metrics);
  showProblems(cluster);
  byId('cluster').classList.toggle('no-members', !state.members.length || Boolean(state.outside));
  byId('cluster').classList.toggle('with-groups', Boolean(state.groups));
  showRing(cluster, shortName);
  showChanges(cluster);
  showMembers(cluster, metrics, source.mayChange?.size > 0, manage);
  showGroups(cluster, shortName);
  offerCharts(cluster);
  showHistory(cluster, source.events);
  return cluster.leaderMember ? POLL_INTERVAL_MILLIS : ELECTION_POLL_INTERVAL_MILLIS;
}

async function pollHistory() {
  if (Date.now() - lastHistoryTime < HISTORY_POLL_INTERVAL_MILLIS) return;
  lastHistoryTime = Date.now();
  const history = await source.history().catch(() => null);
  byId('hour').hidden = !history;
  if (!history || !byId('login').hidden) return;
  const { program, version, huck_version: huck } = history;
  setText(byId('program'), program ? (version === huck ? `Huck ${program}` : program) : 'Huck');
  setText(byId('version'), version === 'unknown' ? '' : version === huck ? version : `${version} on Huck ${huck}`);
  showCharts(history);
  if (program === 'clone') source.json('/page/standby').then(showStandby, () => showStandby(null));
  offerTabs(program);
}

/** Shows a warning above every tab, with links to the pages of some members. An unchanged link keeps the focus. */
function notice(text, members = []) {
  const key = JSON.stringify([text, members.map((member) => member.address)]);
  if (key === lastNotice) return;
  lastNotice = key;
  const links = members.flatMap(({ address, id }, i) => [i ? ', or ' : ' You can ', linkToPage(address, named(id))]);
  byId('notice').hidden = !text;
  byId('notice').replaceChildren(text, ...links, links.length ? '.' : '');
}

function noticeOfAnswer() {
  const polled = cluster.members.filter((member) => member.address === cluster.node);
  const [type, title, detail] = headline(cluster);
  if (!source.isHome) notice(`${location.host} is not responding. Showing the status from ${named(cluster.nameAt(cluster.node))}.`, polled);
  else if (cluster.outside) notice('This node is not a member, so it does not know the cluster’s state.', cluster.members);
  else notice(type === 'bad' && !isOnHomeTab() ? `${title}. ${detail}` : '');
}

function noticeOfFailure(problem) {
  if (problem instanceof Refused) return notice(`The node refuses this page: ${problem.message}`);
  if (!cluster || !byId('login').hidden) return notice(`${location.host} is not responding.`);
  const asOf = `Showing the status as of ${clock.format(lastResponseTime)}.`;
  const others = cluster.members.filter((member) => member.address !== cluster.node);
  if (source.mayReadAllMembers || !others.length) return notice(`No member is responding. ${asOf}`);
  return notice(`${location.host} is not responding. The other members may be running, but this page can’t read them. ${asOf}`, others);
}

async function poll() {
  clearTimeout(timer);
  const number = ++polls;
  let pause = POLL_INTERVAL_MILLIS;
  const { state, problem } = await source.ask().then((state) => ({ state }), (problem) => ({ problem }));
  if (number !== polls) return;
  if (problem instanceof Denied) return askForPassword(problem.message);
  source.isAnswered = !problem;
  byId('cluster').classList.toggle('old', Boolean(problem));
  try {
    if (problem) {
      showHeadline(['risk', 'The cluster’s state is unknown', 'What this page shows below is out of date.']);
      noticeOfFailure(problem);
    } else {
      lastResponseTime = Date.now();
      byId('login').hidden = true;
      byId('leave').hidden = !source.authorization;
      enableTabs();
      pause = show(state);
      pollHistory();
      setText(byId('source'), `reported by ${named(cluster.nameAt(state.node))}`);
      noticeOfAnswer();
    }
  } finally {
    if (!document.hidden) timer = setTimeout(poll, pause);
  }
}

function askForPassword(refusal) {
  clearTimeout(timer);
  polls++;
  source.logout();
  forgetTabs();
  lastHistoryTime = 0;
  document.querySelectorAll('dialog').forEach((dialog) => dialog.close());
  document.title = 'Huck';
  notice('');
  setText(byId('source'), location.host);
  const reason = refusal.startsWith('WRONGPASS') ? 'the user name or the password is wrong, or the user is disabled.' : refusal.replace(/^(NOPERM|ERR) /, '');
  setText(byId('refused'), reason && `Login refused: ${reason}`);
  byId('leave').hidden = true;
  if (!byId('login').hidden && !refusal) return; // The user may be typing.
  byId('login').hidden = false;
  byId(refusal ? 'password' : 'user').focus();
}

byId('login').addEventListener('submit', async (event) => {
  event.preventDefault();
  clearTimeout(timer);
  const number = ++polls;
  source.login(byId('user').value, byId('password').value);
  byId('password').value = '';
  setText(byId('refused'), '');
  const refusal = await source.loginRefusal();
  if (number !== polls) return;
  if (refusal) askForPassword(refusal);
  else poll();
});
byId('leave').addEventListener('click', () => {
  askForPassword('');
  go('cluster', {}, { replace: true }); // The address may name the user's keys.
});
document.addEventListener('visibilitychange', () => document.hidden || !byId('login').hidden || poll());
listenToChanges();
listenToCharts();
listenToHistory();
poll();
