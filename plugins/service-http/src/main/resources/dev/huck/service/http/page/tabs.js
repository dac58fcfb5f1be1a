// Shows the tab that the address names, such as #data?view=0&filter=user. The address is the only record of the user's place.

import { byId, element, setText } from './words.js';

const HOME_TAB = 'cluster';

/** The tabs by id. A tab's isAvailable is null until the node has been asked. */
const tabs = new Map();
let shownTab = null;
let isEnabled = false; // false while the user is not logged in
let logouts = 0;

/**
 * Adds a tab for the element with the id. isOffered(program) resolves to whether the node has the tab. show(params) is called when the tab
 * appears or its address changes, hide() when it disappears, and forget() at a logout.
 */
export function addTab(tab) {
  const link = element('a', '', tab.title);
  link.href = linkTo(tab.id);
  byId('tabs').append(link);
  tabs.set(tab.id, { ...tab, link, isAvailable: tab.isOffered ? null : true });
}

/** Returns the address of a place in a tab, without the empty parameters. */
export function linkTo(id, params = {}) {
  const query = String(new URLSearchParams(Object.entries(params).filter(([, value]) => value)));
  return `#${id === HOME_TAB ? '' : id}${query && '?'}${query}`;
}

/** Moves to a place. The state becomes history.state, which survives a reload but is no part of the address. */
export function go(id, params, { replace = false, state = null } = {}) {
  const address = linkTo(id, params);
  history[replace || address === location.hash ? 'replaceState' : 'pushState'](state, '', address);
  showPlace(true);
}

export const isOnHomeTab = () => shownTab?.id === HOME_TAB;

function showPlace(hasMoved) {
  const [, id, query] = location.hash.match(/^#?([^?]*)\??(.*)/s);
  const wanted = tabs.get(id || HOME_TAB);
  const isMissing = !wanted || wanted.isAvailable === false;
  const next = !isEnabled ? null : isMissing ? tabs.get(HOME_TAB) : wanted.isAvailable ? wanted : null;
  byId('no-tab').hidden = !isEnabled || !isMissing;
  setText(byId('no-tab'), `This program has no tab “${wanted?.title ?? id}”.`);
  byId('tabs').hidden = !isEnabled || [...tabs.values()].filter((tab) => tab.isAvailable).length < 2;
  for (const tab of tabs.values()) {
    byId(tab.id).hidden = tab !== next;
    tab.link.hidden = !tab.isAvailable;
    tab.link.ariaCurrent = tab === next ? 'page' : null;
  }
  const before = shownTab;
  shownTab = next;
  if (before !== next) before?.hide?.();
  if (!next || (before === next && !hasMoved)) return;
  if (next === wanted) next.link.href = location.hash || '#';
  next.show?.(new URLSearchParams(query));
}

export function enableTabs() {
  if (isEnabled) return;
  isEnabled = true;
  showPlace(false);
}

/** Asks for each tab whether the program has it, unless that is known. */
export function offerTabs(program) {
  const login = logouts;
  for (const tab of tabs.values()) {
    if (tab.isAvailable !== null) continue;
    const offer = (isAvailable) => {
      if (login !== logouts) return;
      tab.isAvailable = Boolean(isAvailable);
      showPlace(false);
    };
    tab.isOffered(program).then(offer, () => {}); // After a failure, the next call asks again.
  }
}

/** Hides the tabs, and removes all that the user has read. */
export function forgetTabs() {
  isEnabled = false;
  logouts++;
  showPlace(false);
  for (const tab of tabs.values()) {
    if (tab.isOffered) tab.isAvailable = null;
    tab.link.href = linkTo(tab.id);
    tab.forget?.();
  }
}

addTab({ id: HOME_TAB, title: 'Cluster' });
addEventListener('popstate', () => showPlace(true));
