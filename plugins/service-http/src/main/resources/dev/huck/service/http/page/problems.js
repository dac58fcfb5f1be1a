// Lists what is wrong, the worst first: unavailable groups, endangered groups, and the problems that the cluster reports of its nodes.

import { byId, element, listOf, named, setText, span } from './words.js';

/** The alert on the lag of a standby has the same limit. */
const MAX_LAG_MILLIS = 30_000;

export const isUnavailable = (group) => group.problems.includes('unavailable');

export const isEndangered = (group) => group.problems.length > 0 && !isUnavailable(group);

/** Names the voters that some of the groups lack. */
function missingVoters(cluster, groups) {
  const missing = cluster.members.filter(({ id }) => groups.some((group) => group.voters.includes(id) && !group.healthy.includes(id)));
  const down = missing.filter((member) => member.isSilent).map((member) => named(member.id));
  const unready = missing.filter((member) => !member.isSilent).map((member) => named(member.id));
  if (down.length) return ` Bring back ${listOf(down)}.`;
  return unready.length ? ` Waiting for ${listOf(unready)}.` : '';
}

function groupProblems(cluster) {
  const all = cluster.healthOfGroups;
  const names = (groups) => (all.length === 1 ? 'the cluster' : listOf(groups.map((group) => (group.name === 'default' ? 'the default group' : group.name))));
  const endangeredBy = (problem) => all.filter((group) => isEndangered(group) && group.problems.includes(problem));
  const short = endangeredBy('under_replicated');
  const zones = new Set(cluster.members.map((member) => member.zone).filter(Boolean));
  const spread = zones.size < 3 ? ' Three zones are needed.' : all.length > 1 ? ' RAFT GROUP REBALANCE spreads the replicas.' : '';
  const kinds = [
    ['bad', all.filter(isUnavailable), (groups) => `${all.length === 1 ? 'The cluster is unavailable' : `Unavailable: ${names(groups)}`}.${missingVoters(cluster, groups)}`],
    ['risk', short.filter((group) => group.at_quorum), (groups) => `One more failure would stop ${names(groups)}.${missingVoters(cluster, groups)}`],
    ['risk', short.filter((group) => !group.at_quorum), (groups) => `${all.length === 1 ? 'The cluster is short of replicas' : `Short of replicas: ${names(groups)}`}.${missingVoters(cluster, groups)}`],
    ['risk', endangeredBy('not_spread'), (groups) => `The loss of one zone would stop ${names(groups)}.${spread}`],
    ['risk', all.filter((group) => group.at_quorum && !group.problems.length), (groups) => `One failure would stop ${names(groups)}. Three voters survive a failure.`],
  ];
  return kinds.filter(([, groups]) => groups.length).map(([type, groups, text]) => [type, text(groups)]);
}

/** The page knows no kind of problem, so it also shows those of later releases. Each kind gets a box, with a line for each problem. */
function nodeProblems({ problems }) {
  const kinds = [...new Set(problems.map((problem) => problem.kind))];
  return kinds.map((kind) => ['risk', problems.filter((problem) => problem.kind === kind).map((problem) => problem.text).join('\n')]);
}

/** A member reports the age of the oldest among its groups' last backups. It omits 0, and reports -1 for no backup. */
function backupAge(cluster) {
  const writers = cluster.present.filter((member) => member.backup_interval_seconds);
  if (!writers.length) return cluster.present.every((member) => 'term' in member) ? 'No backups are scheduled.' : '';
  const ages = writers.map((member) => member.backup_age_seconds ?? 0);
  const without = writers.filter((member, i) => ages[i] < 0).map((member) => named(member.id));
  return without.length ? `No backup has been written yet by ${listOf(without)}.` : `The last backup is ${span(1000 * Math.max(...ages))} old.`;
}

/** Says nothing about a program that has only one version, unless that version is held. */
function versionInUse(versions) {
  if (!versions?.in_use) return '';
  const { in_use: inUse, supported, held_by: heldBy, behind } = versions;
  if (!heldBy.length) return inUse > 1 ? `Version ${inUse} of the commands is in use.` : '';
  const next = behind ? ' RAFT VERSION RAISE completes the upgrade once all nodes run the new program.' : '';
  return `Version ${inUse} of the commands is in use, and held by ${listOf(heldBy.map(named))}. All nodes support version ${supported}.${next}`;
}

export function showProblems(cluster) {
  const problems = cluster.outside ? [] : [...groupProblems(cluster), ...nodeProblems(cluster)];
  const list = byId('problems');
  while (list.children.length > problems.length) list.lastChild.remove();
  problems.forEach(([type, text], i) => {
    const item = list.children[i] ?? list.appendChild(element('li'));
    item.className = type;
    setText(item, text);
  });
  setText(byId('backup'), backupAge(cluster));
  const version = versionInUse(cluster.health?.versions);
  byId('versions').hidden = !version;
  setText(byId('versions'), version);
}

export function showStandby(state) {
  const lag = state?.standby_lag_ms;
  const isLate = lag > MAX_LAG_MILLIS;
  let text = state?.fenced ? 'The cluster refuses its clients, because its data has moved to another cluster.' : '';
  if (state?.partly_fenced) text = 'Only some shards confirm the fence. Send REPLICATION FENCE or REPLICATION UNFENCE again.';
  if (lag !== undefined) text = `This standby is ${span(lag)} behind its source.${isLate ? ' Check that follow runs and reaches the source.' : ''}`;
  byId('standby').hidden = !text;
  byId('standby').className = isLate || state?.fenced || state?.partly_fenced ? 'risk' : '';
  setText(byId('standby'), text);
}
