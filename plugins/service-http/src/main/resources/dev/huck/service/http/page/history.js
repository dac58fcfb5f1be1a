// Shows the leader history and the recent events of the node that is being polled.

import { source } from './source.js';
import { byId, clock, element, named, plural, setText, span } from './words.js';

const MAX_TIMELINE_MILLIS = 10 * 60_000;
const MIN_TIMELINE_MILLIS = 60_000;
const COLLAPSED_EVENT_COUNT = 12;
const SAME_EVENT_MILLIS = 30_000;

let showAll = false;
let lastEvents = '';
let lastReigns = '';
let name = (address) => address;

/** Returns the periods in which one member was the leader, and the periods without a leader. */
function leaderPeriods(events, now) {
  const reigns = [];
  for (const event of events.filter((each) => each.leader !== undefined)) {
    const before = reigns.at(-1);
    if (before && before.leader === event.leader && (before.term === event.term || !event.leader)) continue;
    if (before) before.to = event.time;
    reigns.push({ leader: event.leader, term: event.term, from: event.time, to: now });
  }
  return reigns.filter((reign) => reign.to > now - MAX_TIMELINE_MILLIS).map((reign) => ({ ...reign, from: Math.max(reign.from, now - MAX_TIMELINE_MILLIS) }));
}

function showLeaderHistory(events, now, members) {
  const reigns = leaderPeriods(events, now);
  const shown = Math.max(MIN_TIMELINE_MILLIS, now - (reigns[0]?.from ?? now));
  const renderKey = JSON.stringify(reigns.map((reign) => [reign.leader, reign.term, Math.round((now - reign.from) / 2000)]));
  if (renderKey === lastReigns) return;
  lastReigns = renderKey;
  byId('reigns').replaceChildren(
    ...reigns.map((reign) => {
      const part = element('span', reign.leader ? `reign tone${members.indexOf(reign.leader) % 4}` : 'nobody');
      part.style.left = `${(1 - (now - reign.from) / shown) * 100}%`;
      part.style.width = `${((reign.to - reign.from) / shown) * 100}%`;
      part.title = `${name(reign.leader) || 'no leader'}, term ${reign.term}, for ${span(reign.to - reign.from)}`;
      if (reign.leader && reign.to - reign.from > shown / 12) part.textContent = name(reign.leader);
      return part;
    }),
  );
  const changes = reigns.filter((reign) => reign.leader).length - 1;
  setText(byId('changes'), `${changes > 0 ? plural(changes, 'change') : 'No change'} of leader in the last ${span(shown)}.`);
  setText(byId('since'), `${span(shown)} ago`);
}

const isOfCluster = (event) => event.group_number || event.problem_number;

/** A node's own events name members by their addresses, and the page by their ids. */
const textOf = (event) => (isOfCluster(event) ? event.text : event.text.replace(/[^\s,()]+/g, name));

/** A change of members takes several configurations. Keeps those that name other members, and of a series only the last. */
function withoutRepeats(events) {
  const memberships = events.filter((event) => event.membership);
  const repeats = new Set(memberships.filter((event, i) => event.text === memberships[i - 1]?.text));
  return events.filter((event) => !repeats.has(event)).filter((event, i, rest) => !event.membership || !rest[i + 1]?.membership);
}

/** A leader notices a silent member itself, at about the time at which the cluster's health does. */
function withoutDuplicates(events) {
  const ofCluster = events.filter(isOfCluster);
  const isDuplicate = (event) => ofCluster.some((other) => Math.abs(other.time - event.time) < SAME_EVENT_MILLIS && other.text === textOf(event));
  return events.filter((event) => isOfCluster(event) || !isDuplicate(event));
}

function showEvents(received) {
  const events = withoutRepeats(withoutDuplicates(received).sort((a, b) => a.time - b.time));
  const list = byId('events');
  const newest = [...events].reverse().slice(0, showAll ? events.length : COLLAPSED_EVENT_COUNT);
  const renderKey = newest.map((event) => event.time + textOf(event)).join();
  if (renderKey !== lastEvents) {
    lastEvents = renderKey;
    list.replaceChildren(
      ...newest.map((event) => {
        const item = element('li', event.bad ? 'bad' : '');
        const time = element('time', '', clock.format(event.time));
        time.dateTime = new Date(event.time).toISOString();
        item.append(time, element('span', '', textOf(event).replace(/^\d+ (is|has) /, 'Node $&')));
        return item;
      }),
    );
  }
  byId('more').hidden = events.length <= COLLAPSED_EVENT_COUNT;
  setText(byId('more'), showAll ? 'Show fewer' : `Show all ${events.length}`);
}

export function showHistory(cluster, events) {
  name = cluster.nameAt;
  setText(byId('witness'), `seen by ${named(name(cluster.node))}`);
  setText(byId('led'), cluster.groups ? 'of the default group' : '');
  showLeaderHistory(events, cluster.time, cluster.members.map((member) => member.address));
  showEvents(events);
}

export function listenToHistory() {
  byId('more').addEventListener('click', () => {
    showAll = !showAll;
    showEvents(source.events);
  });
}
