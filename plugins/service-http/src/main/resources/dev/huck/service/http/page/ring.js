// Draws the members on a ring, zone by zone, with the default group's leader, terms and votes. The members table has the same members.

import { byId } from './words.js';

const CENTRE = { x: 180, y: 152 };
const RADIUS = { x: 122, y: 86 };
const SIZE = 27;

/** More members would overlap. */
const MAX_MEMBERS = 7;
const MAX_NAME_LENGTH = 16;

function draw(tag, attributes, parent) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  parent.append(made);
  return made;
}

function place(i, all) {
  if (all === 1) return CENTRE;
  const angle = (2 * Math.PI * i) / all - Math.PI / 2;
  return { x: CENTRE.x + RADIUS.x * Math.cos(angle), y: CENTRE.y + RADIUS.y * Math.sin(angle) };
}

/** Draws a band behind the members of each zone, which are neighbours on the ring. */
function drawZones(members, ring) {
  const zones = [...new Set(members.map((member) => member.zone))].filter(Boolean);
  for (const zone of zones) {
    const own = members.filter((member) => member.zone === zone);
    const [first, ...rest] = own.map((member) => place(members.indexOf(member), members.length));
    const arcs = rest.map(({ x, y }) => `A${RADIUS.x},${RADIUS.y} 0 0 1 ${x},${y}`).join(' ');
    draw('path', { class: own.every((member) => member.isSilent) ? 'band down' : 'band', d: `M${first.x},${first.y} h0 ${arcs}` }, ring);
  }
}

function label(type, x, y, text, parent) {
  draw('text', { class: type, x, y }, parent).textContent = text.length > MAX_NAME_LENGTH ? `${text.slice(0, MAX_NAME_LENGTH - 1)}…` : text;
}

/** Draws a line between two members' circles, leaving a gap at each end. */
function line(from, to, type, parent) {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const step = { x: ((to.x - from.x) / length) * (SIZE + 7), y: ((to.y - from.y) / length) * (SIZE + 7) };
  draw('line', { class: type, x1: from.x + step.x, y1: from.y + step.y, x2: to.x - step.x, y2: to.y - step.y }, parent);
  if (type === 'vote') draw('circle', { class: type, cx: to.x - step.x, cy: to.y - step.y, r: 4 }, parent);
}

let last = '';

export function showRing(cluster, shortName) {
  const { members, leaderMember, candidates } = cluster;
  // A member may call itself the leader before the cluster's health does, or after that.
  const kind = (member) => (member.isSilent ? 'silent' : member === leaderMember ? 'leader' : member.role === 'leader' ? 'follower' : member.role);
  const renderKey = JSON.stringify([
    members.map((member) => [member.address, member.zone, kind(member), member.term]),
    Boolean(cluster.groups),
    candidates.map((each) => each.votes.map((vote) => vote.address)),
  ]);
  if (renderKey === last) return;
  last = renderKey;

  const ring = byId('ring');
  ring.replaceChildren();
  ring.toggleAttribute('hidden', members.length > MAX_MEMBERS);
  const places = new Map(members.map((member, i) => [member.address, place(i, members.length)]));
  drawZones(members, ring);
  if (members.length > 1) draw('ellipse', { class: 'orbit', cx: CENTRE.x, cy: CENTRE.y, rx: RADIUS.x, ry: RADIUS.y }, ring);
  for (const member of members) {
    if (leaderMember && member !== leaderMember && !member.isSilent) line(places.get(leaderMember.address), places.get(member.address), 'follows', ring);
  }
  for (const candidate of candidates) {
    for (const voter of candidate.votes) {
      if (voter !== candidate) line(places.get(voter.address), places.get(candidate.address), 'vote', ring);
    }
  }
  for (const member of members) {
    const { x, y } = places.get(member.address);
    const node = draw('g', { class: `node ${kind(member)}` }, ring);
    if (member === leaderMember) draw('circle', { class: 'halo', cx: x, cy: y, r: SIZE + 5 }, node);
    draw('circle', { cx: x, cy: y, r: SIZE }, node);
    if (member.isSilent) {
      label('term', x, y + 5, 'down', node);
    } else if (member.term !== undefined) {
      label('unit', x, y - 6, 'term', node);
      label('term', x, y + 12, String(member.term), node);
    }
    const isAbove = y < CENTRE.y - 1; // Below, the name would touch a line or the next member.
    const top = isAbove ? y - SIZE - (member.zone ? 27 : 12) : y + SIZE + 22;
    label('who', x, top, shortName(member), node);
    if (member.zone) label('where', x, top + 14, `zone ${member.zone}`, node);
  }
  if (cluster.groups) draw('text', { class: 'where', x: CENTRE.x, y: 320 }, ring).textContent = 'The leader and the terms are those of the default group.';
}
