// Shows the program's data, such as keys and locks, as tables of text. It reads only when the user asks.

import { Refused } from './source.js';
import { byId, element, setText } from './words.js';

let source = null;
let program = null;
let views = [];
let list = null; // the list that is shown: its query, and the cursors of its pages up to the current one
let opened = null; // the same for the row that is open
let nextCursor = '';
let latestRequest = 0; // A response to an older request is dropped, also after a logout.

const current = () => opened ?? list;

function showTable({ columns, rows, note, next }) {
  const head = element('tr');
  head.append(...columns.map((column) => element('th', '', column)));
  byId('rows').tHead.replaceChildren(...(rows.length ? [head] : []));
  byId('rows').tBodies[0].replaceChildren(...rows.map((row) => tableRow(row, columns)));
  setText(byId('note'), note);
  setText(byId('item'), opened?.name ?? '');
  byId('back').hidden = !opened;
  const page = current()?.cursors.length ?? 1;
  nextCursor = next;
  setText(byId('page'), `Page ${page}`);
  byId('previous').disabled = page === 1;
  byId('next').disabled = !next;
  byId('paging').hidden = page === 1 && !next;
}

const showMessage = (note) => showTable({ columns: [], rows: [], note, next: '' });

function openItem(item, name) {
  opened = { query: { view: list.query.view, item }, cursors: [''], name };
  read().then(() => byId('back').focus());
}

function openDirectory(filter) {
  opened = null;
  byId('filter').value = filter;
  list = { query: { view: list.query.view, filter }, cursors: [''] };
  read().then(() => byId('rows').querySelector('button')?.focus());
}

function tableRow({ item, filter, cells }, columns) {
  const row = element('tr');
  row.append(...cells.map((cell) => element('td', cell.length > 40 ? 'long' : '', cell)));
  columns.forEach((column, i) => (row.cells[i].dataset.label = column));
  if (item || filter) {
    const name = cells[0] || '(empty name)';
    const button = element('button', '', name);
    button.addEventListener('click', () => (filter ? openDirectory(filter) : openItem(item, name)));
    row.firstChild.replaceChildren(button);
  }
  return row;
}

async function request(query, show) {
  const number = ++latestRequest;
  byId('rows').ariaBusy = 'true';
  try {
    const response = await source.data(program, query);
    if (number === latestRequest) show(response);
  } catch (problem) {
    if (number === latestRequest) showMessage(problem instanceof Refused ? problem.message : `${location.host} is not responding.`);
  }
  if (number === latestRequest) byId('rows').ariaBusy = null;
}

function read() {
  const { query, cursors } = current();
  return request({ ...query, cursor: cursors.at(-1) }, (table) => showTable({ ...table, note: table.note || (table.rows.length ? '' : 'Nothing was found.') }));
}

/** Reads the choice of lists again, because databases come and go, and then the first page of the chosen list. */
function search() {
  opened = null;
  return request({}, (response) => {
    byId('tabs').hidden = !response;
    if (!response) return;
    views = response.views;
    const view = views.find((each) => each.id === byId('view').value) ?? views[0];
    byId('view').replaceChildren(...views.map((each) => new Option(each.label, each.id, false, each === view)));
    setText(byId('filter-label'), view.filterLabel);
    list = { query: { view: view.id, filter: byId('filter').value }, cursors: [''] };
    if (location.hash === '#data') read();
  });
}

/** Shows the tab for the data if the program has any. */
export async function offerData(name) {
  if (!name || name === program) return;
  program = name;
  await search();
  if (program && byId('note').textContent) byId('tabs').hidden = false; // The tab says why reading has failed.
}

/** Removes all that the previous user has read. */
export function forgetData() {
  latestRequest++;
  program = list = opened = null;
  byId('tabs').hidden = true;
  byId('filter').value = '';
  byId('view').replaceChildren();
  showMessage('');
}

export function listenToData(from) {
  source = from;
  const onClick = (id, change) =>
    byId(id).addEventListener('click', () => {
      if (byId('rows').ariaBusy) return;
      change();
      read();
    });
  onClick('next', () => current().cursors.push(nextCursor));
  onClick('previous', () => current().cursors.pop());
  onClick('back', () => (opened = null));
  byId('view').addEventListener('change', search);
  byId('search').addEventListener('submit', (event) => {
    event.preventDefault();
    search();
  });
  addEventListener('hashchange', () => location.hash === '#data' && program && search());
}
