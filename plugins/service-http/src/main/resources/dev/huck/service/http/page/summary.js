// Shows the headline with the cluster's state, and its throughput and latency.

import { isEndangered, isUnavailable } from './problems.js';
import { byId, count, duration, element, listOf, named, naturalOrder, plural, rate, sentence, setText, snapshotProgress } from './words.js';

const UNRESPONSIVE_AFTER_MILLIS = 1500;
const SAMPLE_WINDOW_MILLIS = 5000;

const lastKnown = new Map();

/** Adds a member's health to its current report, or to its last report if the member has stopped responding. */
function withHealth(member, health) {
  const isHeard = member.heard < UNRESPONSIVE_AFTER_MILLIS;
  if (isHeard) lastKnown.set(member.address, member);
  const node = health?.nodes.find((each) => each.id === member.id);
  return { ...(isHeard ? {} : lastKnown.get(member.address)), ...member, health: node ?? {}, zone: node?.zone ?? '', isSilent: !(node?.up ?? isHeard) };
}

/** Combines the cluster's health and the members' reports into one view. The reports add figures and votes. */
export function mergeReports(state) {
  const members = state.members
    .map((member) => withHealth(member, state.health))
    .sort((a, b) => !a.zone - !b.zone || naturalOrder(a.zone, b.zone) || naturalOrder(a.id, b.id));
  const present = members.filter((member) => !member.isSilent);
  const term = Math.max(state.term, ...present.map((member) => member.term ?? 0));
  const newest = (role) => present.filter((member) => member.role === role && (member.term ?? term) === term);
  const candidates = newest('candidate');
  for (const candidate of candidates) {
    candidate.votes = present.filter((member) => member.vote === candidate.address && member.term === term);
  }
  const [home, ...others] = state.health?.groups ?? [];
  const healthOfGroups = home ? [home, ...others.sort((a, b) => naturalOrder(a.name, b.name))] : [];
  const leaderMember = home ? members.find((member) => member.id === home.leader) : newest('leader')[0];
  const nameAt = (address) => members.find((member) => member.address === address)?.id ?? address;
  const problems = state.health?.problems ?? [];
  return { ...state, members, present, term, candidates, leaderMember, healthOfGroups, problems, nameAt };
}

/** Says which members are not responding, and which zones are lost with them. */
function attendance({ members, present }) {
  const silent = members.filter((member) => member.isSilent);
  if (!silent.length) return members.length === 1 ? 'single-node cluster' : `all ${members.length} members are responding`;
  const zones = [...new Set(silent.map((member) => member.zone))].filter((zone) => zone && !present.some((member) => member.zone === zone));
  const lost = zones.length ? `, so ${zones.length === 1 ? `zone ${zones[0]} is` : `zones ${listOf(zones)} are`} down` : '';
  return `${listOf(silent.map((member) => named(member.id)))} ${silent.length === 1 ? 'is' : 'are'} not responding${lost}`;
}

const problemCount = ({ problems }) => `The cluster has ${plural(problems.length, 'problem')}`;

/** Returns the class, the headline and the sentence below it for a cluster with one group. */
function headlineOfOneGroup(cluster, group) {
  const { present, candidates, term } = cluster;
  const inTerm = `Term ${count(term)}`;
  const warning = isEndangered(group) ? 'The cluster is endangered' : cluster.problems.length > 0 && problemCount(cluster);
  if (group.leader && warning) return ['risk', warning, `${inTerm}, ${named(group.leader)} is the leader; ${attendance(cluster)}.`];
  if (group.leader) return ['', sentence(`${named(group.leader)} is the leader`), `${inTerm}, ${attendance(cluster)}.`];
  const type = isUnavailable(group) ? 'bad' : 'risk';
  const needed = Math.floor(group.voters.length / 2) + 1;
  const there = present.filter((member) => group.voters.includes(member.id)).length;
  if (there < needed) return [type, 'No leader', `Only ${there} of ${group.voters.length} voters can be reached, and ${needed} must agree.`];
  if (!candidates.length) return [type, 'No leader', `${inTerm}, ${attendance(cluster)}. An election is about to begin.`];
  const votes = candidates.map((each) => `${named(each.id)} has ${each.votes.length} of ${plural(group.voters.length, 'vote')}`);
  return [type, 'Election', `${inTerm}: ${votes.join(', ')}.`];
}

/** Returns the class, the headline and the sentence below it. */
export function headline(cluster) {
  const groups = cluster.healthOfGroups;
  // A node has no term until it has read its log, which it does after loading its own snapshot.
  const activity = cluster.snapshot_loading_size_bytes && !cluster.term ? 'starting' : 'joining a cluster';
  if (snapshotProgress(cluster)) return ['risk', `This node is ${activity}`, `It is ${snapshotProgress(cluster)}.`];
  if (!cluster.members.length) return ['risk', 'This node belongs to no cluster yet', 'Add this node on the status page of a cluster’s leader.'];
  if (cluster.outside === 'unknown') return ['risk', 'This node is not a member of the cluster', 'It is still being added, or it was removed.'];
  if (cluster.outside) return ['bad', 'This node was removed from the cluster', 'It serves no clients. Stop it, and empty its directory if it is to join again.'];
  if (!groups.length) return ['risk', 'The cluster’s health is unknown', sentence(`${named(cluster.nameAt(cluster.node))} has not reported it.`)];
  if (groups.length === 1) return headlineOfOneGroup(cluster, groups[0]);
  const present = `${attendance(cluster)}.`;
  const beginsWithName = cluster.present.length < cluster.members.length;
  const detail = beginsWithName ? sentence(present) : present[0].toUpperCase() + present.slice(1);
  const states = [
    ['bad', isUnavailable, 'unavailable'],
    ['risk', isEndangered, 'endangered'],
    ['risk', (group) => !group.leader, 'electing a leader'],
  ];
  for (const [type, test, state] of states) {
    const n = groups.filter(test).length;
    if (n) return [type, `${count(n)} of ${count(groups.length)} groups ${n === 1 ? 'is' : 'are'} ${state}`, detail];
  }
  if (cluster.problems.length) return ['risk', problemCount(cluster), detail];
  return ['', `All ${count(groups.length)} groups are healthy`, detail];
}

const samples = [];

/** Returns the count and mean duration of one kind of operation between two samples. */
function mean(now, before, kind, nanos) {
  let number = 0;
  let sum = 0;
  for (const [address, member] of now.members) {
    const old = before.members.get(address);
    if (old && member[kind] >= old[kind]) {
      number += member[kind] - old[kind];
      sum += member[nanos] - old[nanos];
    }
  }
  return { number, nanos: sum / number };
}

export function metricsOf(cluster) {
  const now = { time: cluster.time, members: new Map(cluster.present.map((each) => [each.address, each])) };
  if (samples.length && now.time < samples.at(-1).time) samples.length = 0; // The samples came from a node with a different clock.
  samples.push(now);
  while (samples.length > 2 && now.time - samples[1].time >= SAMPLE_WINDOW_MILLIS) samples.shift();
  const before = samples[0];
  const seconds = (now.time - before.time) / 1000;
  const commands = mean(now, before, 'commands', 'command_nanos');
  const perSecond = ({ number }) => (seconds > 0 ? number / seconds : 0);
  const only = (address) => ({ members: [...now.members].filter(([each]) => each === address) });
  return {
    rate: perSecond(commands),
    rateOf: (address) => perSecond(mean(only(address), before, 'commands', 'command_nanos')),
    command: commands.nanos,
    commit: mean(now, before, 'commits', 'commit_nanos').nanos,
    sync: (address) => mean(only(address), before, 'syncs', 'sync_nanos').nanos,
  };
}

const shown = new Map();

function showMetric(name, value) {
  let where = shown.get(name);
  if (!where) {
    const pair = element('div');
    where = element('dd');
    pair.append(element('dt', '', name), where);
    byId('pace').append(pair);
    shown.set(name, where);
  }
  setText(where, value);
}

export function showHeadline([type, title, detail]) {
  setText(byId('headline'), title);
  setText(byId('detail'), detail);
  byId('headline').className = type;
  document.title = `${title} – Huck`;
}

export function showSummary(cluster, metrics) {
  showHeadline(headline(cluster));
  showMetric('Commands per second', rate(metrics.rate));
  showMetric('Command latency', duration(metrics.command));
  showMetric('Commit latency', duration(metrics.commit));
}
