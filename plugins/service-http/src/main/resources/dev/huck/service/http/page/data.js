// The tab Data: shows the program's data, such as keys and locks, as tables of text, and reads the shown page again and again.

import { listenToRows, showRows } from './rows.js';
import { explain, source } from './source.js';
import { addTab, go } from './tabs.js';
import { byId, clock, count, setText, span } from './words.js';

const PAGE_ROWS = 50;
const REFRESH_MILLIS = 1000;
const VIEWS_REFRESH_MILLIS = 3000;
const LATE_MILLIS = 3000;
const MAX_QUERY_LENGTH = 3000;

/** The pause after a read is this many times as long as the read, so that an open tab costs the node little. */
const PAUSE_FACTOR = 10;

/** A search of several requests that has taken longer is repeated only when the user asks. */
const MAX_REPEATED_SEARCH_MILLIS = 3000;

let path = '';
let views = [];
let viewsTime = 0;

/** The address's parameters: view, filter, item, name, cursor and page, and for a value that was cut, cell and part. */
let place = {};

/** Ends the reading of the place; null while nothing is being read. */
let reading = null;
let readTime = 0; // when the oldest part of the shown page was read; 0 if no page is shown
let isSearching = false;
let isIncomplete = false; // whether the shown page lacks the rest of a search
let nextCursor = '';

const sleep = (millis) => new Promise((resolve) => setTimeout(resolve, millis));
const isForbidden = (problem) => problem.status === 401 || problem.status === 403;

function request({ view = '', filter = '', item = '', cursor = '', cell = '', part = '', shown = '' }, signal) {
  const query = new URLSearchParams({ view, filter, item, cursor, cell, part, shown });
  if (String(query).length <= MAX_QUERY_LENGTH) return source.json(`${path}?${query}`, { signal });
  return source.json(`${path}?${new URLSearchParams({ view })}`, { method: 'POST', body: query, signal });
}

/** Changes the options in place, because an open list would close. A view that has vanished stays while it is shown. */
function showViews() {
  const all = !place.view || views.some((view) => view.id === place.view) ? views : [...views, { ...views[0], id: place.view, label: place.view }];
  const { options } = byId('view');
  options.length = all.length;
  all.forEach(({ id, label }, i) => {
    if (options[i].value !== id) options[i].value = id;
    setText(options[i], label);
  });
  if (byId('view').value !== place.view) byId('view').value = place.view;
  const filterLabel = all.find((view) => view.id === place.view)?.filterLabel ?? '';
  setText(byId('filter-label'), filterLabel);
  byId('narrow').hidden = byId('find').hidden = !filterLabel;
  byId('search').hidden = !all.length;
}

async function readViews(signal) {
  if (Date.now() - viewsTime < VIEWS_REFRESH_MILLIS) return;
  ({ views } = await request({ shown: place.view }, signal));
  viewsTime = Date.now();
  showViews();
}

/** Returns the first view that the user may read, or else the first one, which then says why. */
async function startView(signal) {
  for (const { id } of views.length > 1 ? views : []) {
    if (await request({ view: id }, signal).then(() => true, (problem) => !isForbidden(problem))) return id;
  }
  return views[0]?.id;
}

function showPage({ columns, rows, note, next }) {
  showRows(columns, rows);
  byId('rows').ariaBusy = null;
  setText(byId('note'), note);
  const page = Number(place.page) || 1;
  nextCursor = next;
  setText(byId('page'), `Page ${count(page)}`);
  setText(byId('previous'), page === 1 || history.state?.previous ? 'Previous' : 'First page');
  byId('previous').disabled = page === 1;
  byId('next').disabled = !next;
  byId('paging').hidden = page === 1 && !next;
}

function clearPage() {
  readTime = 0;
  showPage({ columns: [], rows: [], note: '', next: '' });
}

function showAge() {
  const age = Date.now() - readTime;
  const isLive = Boolean(reading) && age < LATE_MILLIS && !byId('unread').textContent;
  const asOf = `${isIncomplete ? 'The search is incomplete. ' : ''}As of ${clock.format(readTime)}, ${span(age)} ago.`;
  if (!isSearching) setText(byId('age'), !readTime ? (reading && !byId('unread').textContent ? 'Reading …' : '') : isLive ? 'Live' : asOf);
  byId('age').className = readTime && !isLive && !isSearching ? 'late' : '';
  byId('rows').classList.toggle('late', Boolean(byId('unread').textContent));
  byId('progress').hidden = !isSearching;
  byId('pause').hidden = Boolean(reading) && !readTime;
  setText(byId('pause'), isSearching ? 'Stop' : reading ? 'Pause' : 'Read again');
}

function showProgress(examined, total) {
  isSearching = isIncomplete = true;
  // Earlier pages have examined an unknown number of rows.
  const isKnown = total > 0 && !place.cursor;
  if (isKnown) byId('progress').value = Math.min(1, examined / total);
  else byId('progress').removeAttribute('value');
  setText(byId('age'), `Searching${examined ? `: ${count(isKnown ? Math.min(examined, total) : examined)}${isKnown ? ` of ${count(total)}` : ''} examined` : ' …'}`);
  showAge();
}

/** Reads and shows a page, which takes several requests while a search goes on. Returns whether it took several. */
async function readPage(signal, showsProgress) {
  const time = Date.now();
  const rows = [];
  let cursor = place.cursor ?? '';
  let examined = 0;
  for (let requests = 1; ; requests++) {
    const table = await request({ ...place, cursor }, signal);
    signal.throwIfAborted();
    rows.push(...table.rows.map((row) => ({ ...row, cursor })));
    examined += table.examined ?? 0;
    const goesOn = Boolean(table.next) && (table.examined === undefined ? !rows.length : rows.length < PAGE_ROWS);
    if (!goesOn || showsProgress) {
      readTime = time;
      setText(byId('unread'), '');
      const nothing = `Nothing${place.cursor ? ' more' : ''} was found${place.filter && !place.item ? ` for “${place.filter}”` : ''}.`;
      showPage({ ...table, rows, next: goesOn ? '' : table.next, note: `${rows.length || goesOn ? '' : nothing} ${table.note}`.trim() });
    }
    if (!goesOn) {
      isIncomplete = false;
      return requests > 1;
    }
    if (showsProgress) showProgress(examined, table.total);
    cursor = table.next;
  }
}

function stop() {
  reading?.abort();
  reading = null;
  isSearching = false;
  showAge();
}

/** Reads the place until stop() is called. After a failure, the last page stays, with its age and the reason. */
async function follow() {
  stop();
  reading = new AbortController();
  const { signal } = reading;
  for (let isFirst = true; !signal.aborted; isFirst = false) {
    let pause = REFRESH_MILLIS;
    try {
      if (!place.view) {
        await readViews(signal);
        const view = await startView(signal);
        if (view && !signal.aborted) return go('data', { ...place, view }, { replace: true });
      } else {
        readViews(signal).catch(() => {}); // The page's own request shows the reason.
        const start = performance.now();
        const isSearch = await readPage(signal, isFirst || !readTime);
        const millis = performance.now() - start;
        if (isSearch && millis > MAX_REPEATED_SEARCH_MILLIS) return stop();
        // The first read of a plain page may be slow only because the node has not compiled its code yet.
        if (isSearch || !isFirst) pause = Math.max(pause, PAUSE_FACTOR * Math.min(millis, LATE_MILLIS));
      }
    } catch (problem) {
      if (signal.aborted) return;
      setText(byId('unread'), explain(problem));
      if (isForbidden(problem) || !readTime) clearPage();
      if (isForbidden(problem)) return stop(); // Each repetition would be one more entry of ACL LOG.
    }
    isSearching = false;
    showAge();
    do await sleep(pause);
    while (document.hidden && !signal.aborted);
  }
}

function show(params) {
  if (params.get('view') !== place.view) viewsTime = 0; // The choice of views may depend on the one that is shown.
  place = Object.fromEntries(params);
  byId('filter').value = place.filter ?? '';
  const isOpened = Boolean(place.item || place.cell);
  byId('opened').hidden = !isOpened;
  setText(byId('item'), isOpened ? (place.name ?? '') : '');
  setText(byId('unread'), '');
  setText(byId('note'), '');
  byId('rows').ariaBusy = 'true';
  readTime = 0;
  isIncomplete = false;
  showViews();
  follow();
}

/** Opens a row or a cell, and remembers where the button Back leads. */
function descend(params, title) {
  const name = place.name ? `${place.name}: ${title}` : title;
  go('data', { view: place.view, filter: place.filter, ...params, name }, { state: { parent: { place, state: history.state } } });
  byId('back').focus();
}

/** A link that was pasted has no history, so Back then leads to the first page of what contains the place. */
function ascend() {
  const { view, filter, item, cell } = place;
  const parent = history.state?.parent ?? { place: { view, filter, item: cell && item } };
  go('data', parent.place, { state: parent.state });
}

function turnPage(isForward) {
  if (byId('rows').ariaBusy) return;
  const key = place.cell ? 'part' : 'cursor';
  const here = { cursor: place[key], page: Number(place.page) || 1 };
  const previous = history.state?.previous ?? [];
  const { cursor, page } = isForward ? { cursor: nextCursor, page: here.page + 1 } : (previous.at(-1) ?? {});
  const rest = isForward ? [...previous, here] : previous.slice(0, -1);
  go('data', { ...place, [key]: cursor, page: page > 1 && page }, { state: { ...history.state, previous: rest.length ? rest : null } });
}

addTab({
  id: 'data',
  title: 'Data',
  async isOffered(program) {
    path = `/page/data/${encodeURIComponent(program || '-')}`;
    // The node answers this method at once, also without a leader, and to any user.
    const response = await source.fetch(path, { method: 'OPTIONS' });
    return response.status !== 404;
  },
  show,
  hide: stop,
  forget() {
    place = {};
    views = [];
    viewsTime = 0;
    byId('filter').value = '';
    ['item', 'unread'].forEach((id) => setText(byId(id), ''));
    showViews();
    clearPage();
  },
});

listenToRows(
  ({ item, filter, view, cells }) => (filter || view ? go('data', { view: view ?? place.view, filter }) : descend({ item }, cells[0] || '(empty name)')),
  ({ cursor, digests, cells }, i, columns) => descend({ item: place.item, cursor, cell: digests[i] }, i ? `${columns[0]} ${cells[0]}, ${columns[i]}` : columns[0]),
);
byId('next').addEventListener('click', () => turnPage(true));
byId('previous').addEventListener('click', () => turnPage(false));
byId('back').addEventListener('click', ascend);
byId('pause').addEventListener('click', () => (reading ? stop() : follow()));
byId('view').addEventListener('change', ({ target }) => go('data', { view: target.value }));
byId('search').addEventListener('submit', (event) => {
  event.preventDefault();
  const filter = byId('filter').value;
  // A search for the same text only reads again, so an opened row stays open.
  if (filter === (place.filter ?? '')) follow();
  else go('data', { view: place.view, filter });
});
setInterval(showAge, 500);
