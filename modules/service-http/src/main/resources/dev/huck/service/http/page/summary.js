// Shows the headline with the cluster's state, and its throughput and latency.

import { byId, count, duration, element, plural, setText, snapshotProgress } from './words.js';

const UNRESPONSIVE_AFTER_MILLIS = 1500;
const SAMPLE_WINDOW_MILLIS = 5000;

const lastKnown = new Map();

/** Returns a member's current report, or its last report if the member has stopped responding. */
function withLastKnown(member) {
  if (member.heard < UNRESPONSIVE_AFTER_MILLIS) lastKnown.set(member.address, member);
  return { ...lastKnown.get(member.address), ...member, isSilent: !(member.heard < UNRESPONSIVE_AFTER_MILLIS) };
}

/** Combines the members' reports into one view of the cluster. */
export function mergeReports(state) {
  const members = state.members.map(withLastKnown).sort((a, b) => a.address.localeCompare(b.address, 'en', { numeric: true }));
  const present = members.filter((member) => !member.isSilent);
  const term = Math.max(state.term, ...present.map((member) => member.term ?? 0));
  const newest = (role) => present.filter((member) => member.role === role && (member.term ?? term) === term);
  const voters = members.filter((member) => !['learner', 'joining', 'demoted', 'outgoing'].includes(member.voting));
  const candidates = newest('candidate');
  for (const candidate of candidates) {
    candidate.votes = present.filter((member) => member.vote === candidate.address && member.term === term);
  }
  return { ...state, members, present, term, voters, candidates, leaderMember: newest('leader')[0] };
}

function headline(cluster, name) {
  const { members, present, voters, candidates, leaderMember, term } = cluster;
  const silent = members.filter((member) => member.isSilent).map((member) => name(member.address));
  const inTerm = `Term ${count(term)}`;
  // A node has no term until it has read its log, which it does after loading its own snapshot.
  const activity = cluster.snapshot_loading_size_bytes && !term ? 'starting' : 'joining a cluster';
  if (snapshotProgress(cluster)) return [`This node is ${activity}`, `It is ${snapshotProgress(cluster)}.`];
  if (!members.length) return ['This node belongs to no cluster yet', 'Add this node on the status page of a cluster’s leader.'];
  const absent = silent.length
    ? `${silent.join(' and ')} ${silent.length === 1 ? 'is' : 'are'} not responding`
    : members.length === 1 ? 'single-node cluster' : `all ${members.length} members are responding`;
  if (leaderMember) return [`${leaderMember.address} is the leader`, `${inTerm}, ${absent}.`];
  const needed = Math.floor(voters.length / 2) + 1;
  const there = voters.filter((member) => present.includes(member)).length;
  if (there < needed) {
    return ['No leader', `Only ${there} of ${voters.length} voters can be reached, and ${needed} must agree. Start ${silent.join(' or ')} again.`];
  }
  if (candidates.length) {
    const votes = candidates.map((each) => `${name(each.address)} has ${each.votes.length} of ${plural(voters.length, 'vote')}`);
    return ['Election', `${inTerm}: ${votes.join(', ')}.`];
  }
  return ['No leader', `${inTerm}, ${absent}. An election is about to begin.`];
}

/** Returns a warning if the cluster has a leader, but would lose its majority with one more voter. */
function warning(cluster) {
  if (!cluster.leaderMember) return '';
  // While the members change, the old voters and the new voters each need a majority.
  const oldVoters = cluster.members.filter((member) => !['learner', 'joining', 'incoming'].includes(member.voting));
  for (const voters of [cluster.voters, oldVoters]) {
    const working = voters.filter((member) => !member.isSilent && !member.recovering && !member.stopping && !isStarting(member));
    const needed = Math.floor(voters.length / 2) + 1;
    if (working.length > needed) continue;
    const missing = voters.filter((member) => !working.includes(member)).map((member) => member.address);
    return missing.length
      ? `One more failure would stop the cluster: ${working.length} of ${voters.length} voters are working, and ${needed} are needed. Bring back ${missing.join(' or ')}.`
      : `One failure would stop the cluster, because it has only ${plural(voters.length, 'voter')}. Three voters survive a failure.`;
  }
  return '';
}

const isStarting = (member) => member.snapshot_loading_size_bytes && !member.term;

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
  return {
    rate: seconds > 0 ? commands.number / seconds : 0,
    command: commands.nanos,
    commit: mean(now, before, 'commits', 'commit_nanos').nanos,
    sync: (address) => {
      const only = (sample) => ({ members: new Map([...sample.members].filter(([each]) => each === address)) });
      return mean(only(now), only(before), 'syncs', 'sync_nanos').nanos;
    },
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

export function showSummary(cluster, metrics, name) {
  const [title, detail] = headline(cluster, name);
  setText(byId('headline'), title);
  setText(byId('detail'), detail);
  const risk = warning(cluster);
  setText(byId('warning'), risk);
  byId('warning').hidden = !risk;
  byId('headline').className = cluster.leaderMember ? '' : 'open';
  document.title = `${title} – Huck`;
  showMetric('Commands per second', metrics.rate < 10 ? String(Math.round(metrics.rate * 10) / 10) : count(Math.round(metrics.rate)));
  showMetric('Command latency', duration(metrics.command));
  showMetric('Commit latency', duration(metrics.commit));
}
