// Which node led when, and what else has happened, as the node that answers remembers it.

import { byId, clock, element, plural, say, span } from './words.js';

const LONGEST = 10 * 60_000;
const SHORTEST = 60_000;
const FEW = 8;

let showAll = false;
let lastEvents = '';
let lastReigns = '';

/** From when to when somebody led, or nobody. */
function reignsOf(events, now) {
  const reigns = [];
  for (const event of events.filter((each) => each.leader !== undefined)) {
    const before = reigns.at(-1);
    if (before && before.leader === event.leader && (before.term === event.term || !event.leader)) continue;
    if (before) before.to = event.time;
    reigns.push({ leader: event.leader, term: event.term, from: event.time, to: now });
  }
  return reigns.filter((reign) => reign.to > now - LONGEST).map((reign) => ({ ...reign, from: Math.max(reign.from, now - LONGEST) }));
}

function showReigns(events, now, name, members) {
  const reigns = reignsOf(events, now);
  const shown = Math.max(SHORTEST, now - (reigns[0]?.from ?? now));
  const picture = JSON.stringify(reigns.map((reign) => [reign.leader, reign.term, Math.round((now - reign.from) / 2000)]));
  if (picture === lastReigns) return;
  lastReigns = picture;
  byId('reigns').replaceChildren(
    ...reigns.map((reign) => {
      const part = element('span', reign.leader ? `reign tone${members.indexOf(reign.leader) % 4}` : 'nobody');
      part.style.left = `${(1 - (now - reign.from) / shown) * 100}%`;
      part.style.width = `${((reign.to - reign.from) / shown) * 100}%`;
      part.title = `${reign.leader || 'nobody'}, term ${reign.term}, for ${span(reign.to - reign.from)}`;
      if (reign.leader && reign.to - reign.from > shown / 12) part.textContent = name(reign.leader);
      return part;
    }),
  );
  const changes = reigns.filter((reign) => reign.leader).length - 1;
  say(byId('changes'), `${changes > 0 ? plural(changes, 'change') : 'No change'} of leader in the last ${span(shown)}.`);
  say(byId('since'), `${span(shown)} ago`);
}

function showEvents(events) {
  const list = byId('events');
  const newest = [...events].reverse().slice(0, showAll ? events.length : FEW);
  const picture = newest.map((event) => event.number).join();
  if (picture !== lastEvents) {
    lastEvents = picture;
    list.replaceChildren(
      ...newest.map((event) => {
        const item = element('li', event.bad ? 'bad' : '');
        const time = element('time', '', clock.format(event.time));
        time.dateTime = new Date(event.time).toISOString();
        item.append(time, element('span', '', event.text));
        return item;
      }),
    );
  }
  byId('more').hidden = events.length <= FEW;
  say(byId('more'), showAll ? 'Show fewer' : `Show all ${events.length}`);
}

export function showHistory(state, events, name) {
  say(byId('witness'), `of ${state.node}`);
  showReigns(events, state.time, name, state.members.map((member) => member.address));
  showEvents(events);
}

export function listenToHistory(source) {
  byId('more').addEventListener('click', () => {
    showAll = !showAll;
    showEvents(source.events);
  });
}
