// Shows a row for each member, zone by zone: its log, or with groups its load, and then its capacity, uptime and version.

import { byId, count, duration, element, plural, rate, setText, size, snapshotProgress, span } from './words.js';

/** The fraction of the bar that shows the older entries. The rest magnifies the latest entries, after a gap drawn by CSS. */
const FOLD = 0.2;

const rows = new Map();
let lastOrder = '';

/** Returns how many of the latest entries to magnify: enough to show every member's lag, and at least 200. */
function magnified(cluster, end) {
  const behind = cluster.present.map((member) => end - (member.applied_index ?? end));
  let entries = 200;
  while (entries < Math.max(...behind) * 1.2) entries *= 10;
  return entries;
}

/** Returns the scale that all members' log bars share. */
function scale(cluster) {
  const end = Math.max(1, ...cluster.present.map((member) => member.last_index ?? 0));
  const latest = magnified(cluster, end);
  if (end <= latest) return { end, size: end, at: (index) => index / end };
  const start = end - latest;
  return {
    end,
    size: latest,
    at: (index) => (index <= start ? (index / start) * FOLD : FOLD + ((index - start) / latest) * (1 - FOLD)),
  };
}

function cell(row, type, label) {
  const made = element('td', type);
  made.setAttribute('role', 'cell');
  made.dataset.label = label;
  row.append(made);
  return made;
}

/** Adds a cell with a bar that shows a fraction, and a line of text. */
function meterCell(row, type, label) {
  const bar = element('div', 'meter');
  const text = element('span', 'numbers');
  bar.append(element('i'));
  cell(row, type, label).append(bar, text);
  return { bar, text };
}

function showMeter({ bar, text }, fraction, words) {
  bar.hidden = !Number.isFinite(fraction);
  bar.firstChild.style.width = `${Math.min(1, fraction) * 100}%`;
  setText(text, bar.hidden ? '–' : words);
}

function zoneRow(zone) {
  const row = element('tr', 'zone');
  row.setAttribute('role', 'row');
  const heading = element('th', '', zone ? `Zone ${zone}` : 'No zone');
  heading.setAttribute('role', 'rowheader');
  heading.colSpan = 9;
  row.append(heading);
  return row;
}

function addRow(address, manage) {
  const row = element('tr');
  row.setAttribute('role', 'row');
  const who = element('th');
  who.scope = 'row';
  who.setAttribute('role', 'rowheader');
  const name = element('span', 'member');
  const role = element('span', 'role');
  const place = element('span', 'address');
  const problems = element('span', 'role warned');
  who.append(name, role, problems, place);
  row.append(who);
  const log = cell(row, 'wide of-one-group', 'Log');
  const bar = element('div', 'log');
  const parts = ['snapshot', 'applied', 'committed', 'open'].map((type) => element('i', type));
  bar.append(...parts);
  const numbers = element('span', 'numbers');
  log.append(bar, numbers);
  const behind = cell(row, 'of-one-group', 'Lag');
  const load = meterCell(row, 'wide of-groups', 'Load');
  const disk = meterCell(row, 'capacity', 'Disk');
  const heap = meterCell(row, 'capacity', 'Heap');
  const uptime = element('span');
  const version = element('span', 'version');
  cell(row, '', 'Uptime').append(uptime, version);
  const roundTrip = cell(row, '', 'Round trip');
  const sync = cell(row, '', 'Disk sync');
  const button = element('button', '', 'Manage');
  button.addEventListener('click', () => manage(address));
  cell(row, 'does', '').append(button);
  return { row, name, role, problems, place, bar, parts, numbers, behind, load, disk, heap, uptime, version, roundTrip, sync, button };
}

function roleOf(member, cluster) {
  if (member.isSilent) return ['silent', 'is not responding'];
  if (member === cluster.leaderMember) return ['leader', cluster.groups ? 'leads the default group' : 'leader'];
  if (member.stopping) return ['silent', 'shutting down'];
  const progress = snapshotProgress(member);
  if (progress) return ['candidate', progress];
  if (member.recovering) return ['candidate', 'recovering lost entries'];
  if (member.role === 'candidate') return ['candidate', 'candidate'];
  const voting = {
    learner: cluster.groups ? 'learner of the default group' : 'learner, does not vote',
    joining: 'becomes a voter once it has caught up',
    leaving: 'leaves once others have caught up',
    outgoing: 'leaving',
    incoming: 'joining',
    retreating: 'becoming a learner',
    demoted: 'becoming a learner',
  };
  return ['', voting[member.voting] ?? (cluster.groups ? 'voter of the default group' : 'follower')];
}

function showLog(row, member, ruler) {
  const { snapshot_index: snapshot, applied_index: applied, commit_index: committed, last_index: last } = member;
  if (last === undefined) {
    row.parts.forEach((part) => (part.style.width = '0'));
    setText(row.numbers, member.isSilent || !member.role ? 'log position unknown' : 'log position is reported once all members are upgraded');
    return;
  }
  let from = 0;
  [snapshot, applied, committed, last].forEach((index, i) => {
    const to = Math.max(from, ruler.at(Math.min(index, ruler.end)));
    row.parts[i].style.left = `${from * 100}%`;
    row.parts[i].style.width = `${(to - from) * 100}%`;
    from = to;
  });
  const more = (n, what) => (n > 0 ? `, ${count(n)} ${what}` : '');
  setText(
    row.numbers,
    `${member.isSilent ? 'last known: ' : ''}applied ${count(applied)}${more(committed - applied, 'more committed')}${more(last - committed, 'uncommitted')}, ${snapshot ? `snapshot ${count(snapshot)}` : 'no snapshot'}`,
  );
}

/** The bar compares the member with the busiest one. */
function showLoad(row, member, cluster, metrics) {
  const own = member.isSilent || member.commands === undefined ? NaN : metrics.rateOf(member.address);
  const peak = Math.max(1, ...cluster.present.map((each) => metrics.rateOf(each.address)));
  const stored = member.health.disk_used_bytes ? `\n${size(member.health.disk_used_bytes)} stored` : '';
  showMeter(row.load, own / peak, `${rate(own)} commands per second${stored}`);
}

/** A member that is down or of an earlier release reports none of these figures, and an unknown size is 0. */
function showCapacity(row, member) {
  const { disk_free_bytes: free, disk_total_bytes: total } = member.health;
  const { heap_used_bytes: heap, heap_max_bytes: maxHeap, uptime_seconds: uptime } = member.health;
  showMeter(row.disk, 1 - free / total, `${size(free)} free\nof ${size(total)}`);
  showMeter(row.heap, heap / maxHeap, `${size(heap)} used\nof ${size(maxHeap)}`);
  setText(row.uptime, uptime === undefined ? '–' : span(1000 * uptime));
  setText(row.version, member.health.version ?? (member.health.up ? 'not reported' : ''));
}

/** Moves rows only if their order has changed, because a moved button loses the focus. */
function arrangeRows(members, manage) {
  const order = JSON.stringify(members.map((member) => [member.zone, member.address]));
  if (order === lastOrder) return;
  lastOrder = order;
  for (const address of rows.keys()) {
    if (!members.some((member) => member.address === address)) rows.delete(address);
  }
  byId('members').tBodies[0].replaceChildren(
    ...members.flatMap(({ address, zone }, i) => {
      if (!rows.has(address)) rows.set(address, addRow(address, manage));
      const { row } = rows.get(address);
      return zone === (members[i - 1]?.zone ?? '') ? [row] : [zoneRow(zone), row];
    }),
  );
}

export function showMembers(cluster, metrics, mayChange, manage) {
  arrangeRows(cluster.members, manage);
  const ruler = scale(cluster);
  const target = cluster.leaderMember?.commit_index;
  for (const member of cluster.members) {
    const row = rows.get(member.address);
    const [type, role] = roleOf(member, cluster);
    row.role.className = `role ${type}`;
    setText(row.role, role);
    const kinds = cluster.problems.filter((problem) => problem.node === member.id).map((problem) => problem.kind.replaceAll('_', ' '));
    setText(row.problems, member.isSilent ? '' : [...new Set(kinds)].join(', '));
    setText(row.name, member.id);
    setText(row.place, member.id === member.address ? '' : member.address);
    row.button.setAttribute('aria-label', `Manage ${member.id}`);
    row.row.classList.toggle('gone', member.isSilent);
    showLog(row, member, ruler);
    showLoad(row, member, cluster, metrics);
    showCapacity(row, member);
    const lag = Math.max(0, target - member.applied_index);
    setText(row.behind, Number.isNaN(lag) || member.isSilent ? '–' : plural(lag, 'entry', 'entries'));
    setText(row.roundTrip, member.isSilent ? '–' : member.address === cluster.node ? 'this node' : duration(member.answer_nanos));
    setText(row.sync, member.isSilent ? '–' : duration(metrics.sync(member.address)));
    row.button.hidden = !mayChange;
    row.bar.classList.toggle('folded', ruler.size < ruler.end);
  }
  setText(byId('scale'), ruler.size < ruler.end ? `Right of the gap: the last ${count(ruler.size)} entries.` : '');
}
