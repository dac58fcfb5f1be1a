// Shows a row for each group and a column for each node, and the progress of moves. A cluster with one group has no table.

import { isUnavailable } from './problems.js';
import { byId, count, element, listOf, named, plural, setText, size } from './words.js';

/** The most moves that were left since the current rebalancing or draining began. */
let plannedMoves = 0;

const figure = (member, group, name) => member[`group.${group.name}.${name}`];

/** Returns the class and the text of a node's cell. */
function replicaOf(member, group) {
  const isWanted = group.nodes.includes(member.id);
  const votes = group.voters.includes(member.id);
  if (!isWanted && !votes) return ['', ''];
  if (member.isSilent) return ['down', 'down'];
  if (group.leader === member.id) return ['leads', 'leader'];
  if (!votes) return ['busy', 'joining'];
  if (!group.leader) return [isUnavailable(group) ? 'bad' : 'busy', 'no leader'];
  if (!isWanted) return ['busy', 'leaving'];
  return group.healthy.includes(member.id) ? ['', 'follower'] : ['busy', 'not ready'];
}

function stateOf(group) {
  if (group.state === 'creating') return ['busy', 'creating'];
  if (isUnavailable(group)) return ['bad', 'unavailable'];
  if (!group.leader) return ['busy', 'electing'];
  if (group.problems.includes('under_replicated')) return ['busy', 'short of replicas'];
  if (group.state === 'moving') return ['busy', 'moving'];
  return group.problems.includes('not_spread') ? ['busy', 'not spread'] : ['', 'ready'];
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

function showMoves(cluster) {
  const left = cluster.moves_left;
  plannedMoves = left ? Math.max(plannedMoves, left) : 0;
  const has = (id) => cluster.groups.some((group) => group.nodes.includes(id) || group.voters.includes(id));
  const draining = cluster.members.filter((member) => cluster.drained.includes(member.id) && has(member.id));
  const work = draining.length ? `Draining ${listOf(draining.map((member) => named(member.id)))}` : cluster.rebalancing ? 'Rebalancing' : 'Moving replicas';
  byId('moves').hidden = !left && !draining.length;
  setText(byId('moves').firstElementChild, `${work}: ${left ? `${plural(left, 'move')} left` : 'no move is possible'}`);
  byId('moves').lastElementChild.value = plannedMoves ? 1 - left / plannedMoves : 0;
}

/** Shows a heading above the columns of each zone's nodes, if there are zones. */
function showZones(row, members) {
  const zones = [...new Set(members.map((member) => member.zone))];
  row.hidden = !zones[0];
  showRow(row, [['', ''], ...zones.map((zone) => ['zone', zone ? `Zone ${zone}` : 'No zone'])], Infinity, 'colgroup');
  row.cells[0].colSpan = 2;
  zones.forEach((zone, i) => (row.cells[i + 1].colSpan = members.filter((member) => member.zone === zone).length));
}

export function showGroups(cluster, shortName) {
  byId('groups').hidden = !cluster.groups || !cluster.health || Boolean(cluster.outside);
  if (byId('groups').hidden) return;
  // The cluster's record adds a group's kind and the nodes that it is moving to. The default group has no record.
  const records = new Map(cluster.groups.map((group) => [group.name, group]));
  const groups = cluster.healthOfGroups.map((group) => ({ kind: 'default', nodes: group.voters, ...records.get(group.name), ...group }));
  const replicas = groups.map((group) => cluster.members.map((member) => replicaOf(member, group)));
  const sizes = [['Keys', 'keys', count], ['Memory', 'data_bytes', size], ['Snapshots', 'snapshot_bytes', size], ['On disk', 'disk_bytes', size]].filter(
    ([, key]) => groups.some((group) => largest(cluster, group, key, count) !== '–'),
  );
  const heads = cluster.members.map((member, i) => {
    const own = replicas.map((row) => row[i][1]).filter(Boolean);
    const load = `leads ${own.filter((text) => text === 'leader').length} of ${own.length}`;
    return ['replica', shortName(member), !own.length && cluster.drained.includes(member.id) ? 'drained' : load];
  });
  const table = byId('replicas');
  showZones(table.tHead.rows[0], cluster.members);
  showRow(table.tHead.rows[1], [['', 'Group'], ['', 'State'], ...heads, ...sizes.map(([title]) => ['amount', title])], Infinity, 'col');
  const body = table.tBodies[0];
  while (body.rows.length > groups.length) body.deleteRow(-1);
  groups.forEach((group, i) => {
    const cells = [
      ['', group.name, group.kind === 'default' ? '' : group.kind],
      stateOf(group),
      ...replicas[i].map(([type, text]) => [`replica ${type}`, text]),
      ...sizes.map(([, key, format]) => ['amount', largest(cluster, group, key, format)]),
    ];
    showRow(body.rows[i] ?? body.insertRow(), cells, 1, 'row');
  });
  showMoves(cluster);
}
