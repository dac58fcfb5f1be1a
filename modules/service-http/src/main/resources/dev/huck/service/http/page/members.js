// A row for each member, with its log as a bar. All bars have the same scale, so that that of a member that lags is shorter.

import { byId, count, duration, element, plural, say } from './words.js';

/** Where the bar stops to show all entries of the past, and begins to magnify the last ones. The style draws a gap there. */
const FOLD = 0.2;

const rows = new Map();

/** How many of the last entries to magnify: all that somebody lacks, and at least 200. */
function magnified(cluster, end) {
  const behind = cluster.present.map((member) => end - (member.applied_index ?? end));
  let size = 200;
  while (size < Math.max(...behind) * 1.2) size *= 10;
  return size;
}

function scale(cluster) {
  const end = Math.max(1, ...cluster.present.map((member) => member.last_index ?? 0));
  const size = magnified(cluster, end);
  if (end <= size) return { end, size: end, at: (index) => index / end };
  const start = end - size;
  return {
    end,
    size,
    at: (index) => (index <= start ? (index / start) * FOLD : FOLD + ((index - start) / size) * (1 - FOLD)),
  };
}

function cell(row, type, label) {
  const made = element('td', type);
  made.setAttribute('role', 'cell');
  made.dataset.label = label;
  row.append(made);
  return made;
}

function addRow(address, manage) {
  const row = element('tr');
  row.setAttribute('role', 'row');
  const who = element('th');
  who.scope = 'row';
  who.setAttribute('role', 'rowheader');
  const name = element('span', 'address', address);
  const role = element('span', 'role');
  const id = element('span', 'id');
  who.append(name, role, id);
  row.append(who);
  const log = cell(row, 'wide', 'Log');
  const bar = element('div', 'log');
  const parts = ['snapshot', 'applied', 'committed', 'open'].map((type) => element('i', type));
  bar.append(...parts);
  const numbers = element('span', 'numbers');
  log.append(bar, numbers);
  const behind = cell(row, '', 'Behind');
  const answers = cell(row, '', 'Answers in');
  const sync = cell(row, '', 'Disk sync');
  const button = element('button', '', 'Change');
  button.setAttribute('aria-label', `Change ${address}`);
  button.addEventListener('click', () => manage(address));
  cell(row, 'does', '').append(button);
  return { row, role, id, bar, parts, numbers, behind, answers, sync, button };
}

function roleOf(member, cluster) {
  if (member.isSilent) return ['silent', 'does not answer'];
  if (member === cluster.head) return ['leader', 'leads'];
  if (member.stopping) return ['silent', 'stops'];
  if (member.recovering) return ['candidate', 'gets lost entries back'];
  if (member.role === 'candidate') return ['candidate', 'stands for election'];
  const voting = {
    learner: 'learner, does not vote',
    joining: 'joins once it has caught up',
    leaving: 'leaves once others have caught up',
    outgoing: 'leaves',
    incoming: 'joins',
    retreating: 'gives up its vote',
    demoted: 'gives up its vote',
  };
  return ['', voting[member.voting] ?? 'follows'];
}

function showLog(row, member, ruler) {
  const { snapshot_index: snapshot, applied_index: applied, commit_index: committed, last_index: last } = member;
  if (last === undefined) {
    row.parts.forEach((part) => (part.style.width = '0'));
    say(row.numbers, member.isSilent ? 'nothing is known of its log' : 'tells its log once all members run this version');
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
  say(
    row.numbers,
    `${member.isSilent ? 'last known: ' : ''}applied ${count(applied)}${more(committed - applied, 'committed')}${more(last - committed, 'not yet')}, ${snapshot ? `snapshot ${count(snapshot)}` : 'no snapshot'}`,
  );
}

export function showMembers(cluster, pace, mayChange, manage) {
  const body = byId('members').tBodies[0];
  for (const [address, { row }] of rows) {
    if (!cluster.members.some((member) => member.address === address)) {
      row.remove();
      rows.delete(address);
    }
  }
  const ruler = scale(cluster);
  const target = cluster.head?.commit_index;
  for (const member of cluster.members) {
    if (!rows.has(member.address)) {
      rows.set(member.address, addRow(member.address, manage));
      body.append(...cluster.members.flatMap((each) => rows.get(each.address)?.row ?? []));
    }
    const row = rows.get(member.address);
    const [type, role] = roleOf(member, cluster);
    row.role.className = `role ${type}`;
    say(row.role, role);
    say(row.id, member.id === member.address ? '' : member.id);
    row.row.classList.toggle('gone', member.isSilent);
    showLog(row, member, ruler);
    const lag = Math.max(0, target - member.applied_index);
    say(row.behind, Number.isNaN(lag) || member.isSilent ? '–' : plural(lag, 'entry', 'entries'));
    say(row.answers, member.isSilent ? '–' : member.address === cluster.node ? 'itself' : duration(member.answer_nanos));
    say(row.sync, member.isSilent ? '–' : duration(pace.sync(member.address)));
    row.button.hidden = !mayChange;
    row.bar.classList.toggle('folded', ruler.size < ruler.end);
  }
  say(byId('scale'), ruler.size < ruler.end ? `Right of the gap: the last ${count(ruler.size)} entries.` : '');
}
