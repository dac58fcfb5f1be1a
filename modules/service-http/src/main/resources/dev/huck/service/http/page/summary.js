// The cluster in a sentence, and its pace.

import { byId, count, duration, element, plural, say } from './words.js';

const SILENT = 1500;
const WINDOW = 5000;

const lastKnown = new Map();

/** What a member says, or what it said before it fell silent. */
function hear(member) {
  if (member.heard < SILENT) lastKnown.set(member.address, member);
  return { ...lastKnown.get(member.address), ...member, isSilent: !(member.heard < SILENT) };
}

/** What the members say, put together. */
export function understand(state) {
  const members = state.members.map(hear).sort((a, b) => a.address.localeCompare(b.address, 'en', { numeric: true }));
  const present = members.filter((member) => !member.isSilent);
  const term = Math.max(state.term, ...present.map((member) => member.term ?? 0));
  const newest = (role) => present.filter((member) => member.role === role && (member.term ?? term) === term);
  const voters = members.filter((member) => !['learner', 'joining', 'demoted', 'outgoing'].includes(member.voting));
  const candidates = newest('candidate');
  for (const candidate of candidates) {
    candidate.votes = present.filter((member) => member.vote === candidate.address && member.term === term);
  }
  return { ...state, members, present, term, voters, candidates, head: newest('leader')[0] };
}

function headline(cluster, name) {
  const { members, present, voters, candidates, head, term } = cluster;
  const silent = members.filter((member) => member.isSilent).map((member) => name(member.address));
  const inTerm = `Term ${count(term)}`;
  if (!members.length) return ['This node belongs to no cluster yet', 'Add it on the page of a cluster’s leader.'];
  const absent = silent.length
    ? `${silent.join(' and ')} ${silent.length === 1 ? 'does' : 'do'} not answer`
    : members.length === 1 ? 'a cluster of one' : `all ${members.length} members answer`;
  if (head) return [`${head.address} leads`, `${inTerm}, ${absent}.`];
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

const samples = [];

/** The mean of a kind of duration over the last seconds. */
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

export function paceOf(cluster) {
  const now = { time: cluster.time, members: new Map(cluster.present.map((each) => [each.address, each])) };
  if (samples.length && now.time < samples.at(-1).time) samples.length = 0; // another node's clock
  samples.push(now);
  while (samples.length > 2 && now.time - samples[1].time >= WINDOW) samples.shift();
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

function figure(name, value) {
  let where = shown.get(name);
  if (!where) {
    const pair = element('div');
    where = element('dd');
    pair.append(element('dt', '', name), where);
    byId('pace').append(pair);
    shown.set(name, where);
  }
  say(where, value);
}

export function showSummary(cluster, pace, name) {
  const [title, detail] = headline(cluster, name);
  say(byId('headline'), title);
  say(byId('detail'), detail);
  byId('headline').className = cluster.head ? '' : 'open';
  document.title = `${title} – Huck`;
  figure('Commands a second', pace.rate < 10 ? String(Math.round(pace.rate * 10) / 10) : count(Math.round(pace.rate)));
  figure('A command takes', duration(pace.command));
  figure('A commit takes', duration(pace.commit));
}
