// Shows a row for each group and a column for each node, and the progress of moves. A cluster with one group has no table.

import { byId, count, element, plural, setText, size } from './words.js';

/** The class and the text for each condition that a member reports for a replica. */
const CONDITIONS = [['', 'follower'], ['busy', 'catching up'], ['bad', 'no leader'], ['bad', 'failing']];

/** The most moves that were left since the current rebalancing or draining began. */
let plannedMoves = 0;

const figure = (member, group, name) => member[`group.${group.name}.${name}`];

/** Returns the class and the text of a node's cell. Without a member's figures, the cluster's record of the leader counts. */
function replicaOf(member, group) {
  const isWanted = group.nodes.includes(member.id);
  const votes = group.voters.includes(member.id);
  if (!isWanted && !votes) return ['', ''];
  if (member.isSilent) return ['down', 'down'];
  const condition = figure(member, group, 'condition');
  if (condition === 3) return CONDITIONS[3];
  if (!votes) return ['busy', 'joining'];
  if (condition === undefined ? group.leader === member.id : figure(member, group, 'is_leader')) return ['leads', 'leader'];
  if (!isWanted) return ['busy', 'leaving'];
  return CONDITIONS[condition] ?? ['', 'replica'];
}

function stateOf(group, replicas) {
  const has = (text) => replicas.some((replica) => replica[1] === text);
  if (group.state === 'creating') return ['busy', 'creating'];
  if (!has('leader')) return ['bad', 'no leader'];
  if (group.state === 'moving') return ['busy', 'moving'];
  return has('down') || has('failing') || has('no leader') ? ['busy', 'degraded'] : ['', 'ready'];
}

/** Returns the largest value that a replica reports, because a joining replica has only a part of the data. */
function largest(cluster, group, name, format) {
  const values = cluster.members.map((member) => figure(member, group, name)).filter(Number.isFinite);
  return values.length ? format(Math.max(...values)) : '–';
}

/** Updates a row in place, so that a text selection survives. A cell is a class, a text and an optional second line. */
function showRow(row, cells, headerCount, scope) {
  while (row.cells.length > cells.length) row.deleteCell(-1);
  cells.forEach(([type, text, note = ''], i) => {
    if (!row.cells[i]) {
      const cell = element(i < headerCount ? 'th' : 'td');
      if (i < headerCount) cell.scope = scope;
      cell.append(element('span'), element('small'));
      row.append(cell);
    }
    row.cells[i].className = type;
    setText(row.cells[i].firstChild, text);
    setText(row.cells[i].lastChild, note);
  });
}

function showMoves(cluster, label) {
  const left = cluster.moves_left;
  plannedMoves = left ? Math.max(plannedMoves, left) : 0;
  const has = (id) => cluster.groups.some((group) => group.nodes.includes(id) || group.voters.includes(id));
  const draining = cluster.members.filter((member) => cluster.drained.includes(member.id) && has(member.id));
  const work = draining.length ? `Draining ${draining.map(label).join(' and ')}` : cluster.rebalancing ? 'Rebalancing' : 'Moving replicas';
  byId('moves').hidden = !left && !draining.length;
  setText(byId('moves').firstElementChild, `${work}: ${left ? `${plural(left, 'move')} left` : 'no move is possible'}`);
  byId('moves').lastElementChild.value = plannedMoves ? 1 - left / plannedMoves : 0;
}

export function showGroups(cluster, name) {
  byId('groups').hidden = !cluster.groups;
  if (!cluster.groups) return;
  const label = (member) => (member.id === member.address ? name(member.address) : member.id);
  const groups = [...cluster.groups].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const replicas = groups.map((group) => cluster.members.map((member) => replicaOf(member, group)));
  const sizes = [['Keys', 'keys', count], ['Memory', 'data_bytes', size], ['Snapshots', 'snapshot_bytes', size], ['On disk', 'disk_bytes', size]].filter(
    ([, key]) => groups.some((group) => largest(cluster, group, key, count) !== '–'),
  );
  const heads = cluster.members.map((member, i) => {
    const own = replicas.map((row) => row[i][1]).filter(Boolean);
    const load = `leads ${own.filter((text) => text === 'leader').length} of ${own.length}`;
    return ['replica', label(member), !own.length && cluster.drained.includes(member.id) ? 'drained' : load];
  });
  const table = byId('replicas');
  showRow(table.tHead.rows[0], [['', 'Group'], ['', 'State'], ...heads, ...sizes.map(([title]) => ['amount', title])], Infinity, 'col');
  const body = table.tBodies[0];
  while (body.rows.length > groups.length) body.deleteRow(-1);
  groups.forEach((group, i) => {
    const cells = [
      ['', group.name, group.kind === 'default' ? '' : group.kind],
      stateOf(group, replicas[i]),
      ...replicas[i].map(([type, text]) => [`replica ${type}`, text]),
      ...sizes.map(([, key, format]) => ['amount', largest(cluster, group, key, format)]),
    ];
    showRow(body.rows[i] ?? body.insertRow(), cells, 1, 'row');
  });
  const leaderless = groups.filter((group, i) => stateOf(group, replicas[i])[0] === 'bad').length;
  setText(byId('group-count'), `${count(groups.length)} besides the default group${leaderless ? `; ${count(leaderless)} without a leader` : ''}`);
  showMoves(cluster, label);
}
