// Draws a page of the program's data. Cells change in place, so that the focus and a text selection survive an update.

import { byId, element, setText } from './words.js';

const LONG_CELL_LENGTH = 40;

let shown = { columns: [], rows: [] };

function showCell(cell, text, label, opensRow, isCut) {
  const kind = `${opensRow} ${isCut}`;
  if (cell.dataset.kind !== kind) {
    cell.dataset.kind = kind;
    cell.replaceChildren(element(opensRow ? 'button' : 'span'), ...(isCut ? [element('button', 'whole', 'Show all')] : []));
  }
  setText(cell.firstChild, text || (opensRow ? '(empty name)' : ''));
  cell.dataset.label = label;
  cell.className = text.length > LONG_CELL_LENGTH ? 'long' : text || opensRow ? '' : 'empty';
}

function resize(children, length, add) {
  while (children.length > length) children[length].remove();
  while (children.length < length) add();
}

export function showRows(columns, rows) {
  shown = { columns, rows };
  const { tHead: head, tBodies: [body] } = byId('rows');
  resize(head.rows, Math.min(1, rows.length), () => head.insertRow());
  for (const row of head.rows) {
    resize(row.cells, columns.length, () => row.append(element('th')));
    columns.forEach((column, i) => setText(row.cells[i], column));
  }
  resize(body.rows, rows.length, () => body.insertRow());
  rows.forEach(({ item, filter, view, cells, digests }, at) => {
    const row = body.rows[at];
    resize(row.cells, cells.length, () => row.insertCell());
    cells.forEach((text, i) => showCell(row.cells[i], text, columns[i] ?? '', i === 0 && Boolean(item || filter || view), Boolean(digests?.[i])));
  });
}

/** Calls openRow(row) or openCell(row, index, columns) when the user clicks a name or a value that is cut. */
export function listenToRows(openRow, openCell) {
  byId('rows').addEventListener('click', ({ target }) => {
    if (target.tagName !== 'BUTTON' || byId('rows').ariaBusy) return;
    const row = shown.rows[target.closest('tr').sectionRowIndex];
    const { cellIndex } = target.closest('td');
    if (target.className === 'whole') openCell(row, cellIndex, shown.columns);
    else openRow(row);
  });
}
