// Fetches the cluster's status from the node that served the page, or from the other members if that node is down.

import { originOf } from './words.js';

const POLL_TIMEOUT_MILLIS = 2500;
const DATA_TIMEOUT_MILLIS = 30_000;

/** The user is not allowed to see the cluster's status. */
export class Denied extends Error {}

/** The node has refused a request, so an administrative action was definitely not performed. */
export class Refused extends Error {}

/** The URL of the node that served the page, with a proxy's path prefix and without a final slash. */
const HOME = new URL('..', import.meta.url).href.slice(0, -1);

export class Source {
  home = HOME;
  at = HOME;
  authorization = null;
  mayChange = null; // the actions that the user may perform; known after the first response
  members = [];
  events = []; // those of the node and those of the cluster, which are numbered separately
  isAnswered = false; // whether the latest poll got a response

  login(user, password) {
    const both = new TextEncoder().encode(`${user || 'default'}:${password}`);
    this.authorization = `Basic ${btoa(String.fromCharCode(...both))}`;
    this.mayChange = null;
  }

  logout() {
    this.authorization = null;
    this.mayChange = null;
    this.events = [];
  }

  get isHome() {
    return this.at === this.home;
  }

  /** Returns the cluster's status from the first member that responds. */
  async ask() {
    const others = this.members.map(originOf);
    let refusal = null;
    for (const origin of new Set([this.at, this.home, ...others])) {
      try {
        const state = await this.#askAt(origin);
        if (!this.isHome) this.#probeHome();
        return state;
      } catch (problem) {
        if (problem instanceof Denied) throw problem;
        if (problem instanceof Refused) refusal ??= problem;
      }
    }
    throw refusal ?? new Error('no member is responding');
  }

  async #askAt(origin) {
    // A node that was unreachable may have restarted, and then numbers its events from the start again.
    const isSameNode = origin === this.at && this.isAnswered;
    const last = (field) => (isSameNode && this.events.findLast((event) => event[field])?.[field]) || 0;
    const after = last('number');
    const cursors = `&group_after=${last('group_number')}&problem_after=${last('problem_number')}`;
    const rights = this.mayChange === null && origin === this.home ? '&rights' : '';
    const response = await this.#fetch(`${origin}/page/cluster?after=${after}${cursors}${rights}`, POLL_TIMEOUT_MILLIS);
    if (response.status === 401) throw new Denied(this.authorization ? await response.text() : '');
    if (response.status === 403 || response.status === 421) throw new Refused((await response.text()).trim());
    if (!response.ok) throw new Error(response.statusText);
    const state = await response.json();
    this.at = origin;
    if (state.may) this.mayChange = new Set(state.may.map((each) => each.change));
    if (!isSameNode || state.newest < after) this.events = [];
    this.events = [...this.events, ...state.events, ...(state.problem_events ?? []), ...(state.group_events ?? [])].slice(-400);
    this.members = state.members.map((member) => member.address);
    return state;
  }

  /** Switches back to the node that served the page, once that node responds again. */
  async #probeHome() {
    if (this.isProbingHome) return;
    this.isProbingHome = true;
    try {
      const response = await this.#fetch(`${this.home}/page/cluster?after=${Number.MAX_SAFE_INTEGER}`, POLL_TIMEOUT_MILLIS);
      if (response.status >= 500) return; // A proxy has answered in place of the node.
      this.at = this.home;
      this.events = [];
    } catch {
      // The node is still unreachable.
    } finally {
      this.isProbingHome = false;
    }
  }

  /** Returns the program's name and the last hour's metrics, by default from the node that is being polled. */
  async history(address) {
    return this.#json(`${address ? originOf(address) : this.at}/page/history`, POLL_TIMEOUT_MILLIS);
  }

  /** Returns the clone's lag as a standby, and whether it is fenced. */
  async standby() {
    return this.#json(`${this.home}/page/standby`, POLL_TIMEOUT_MILLIS);
  }

  /** Returns a page of the program's data from the node that served the page; null if the program shows no data. */
  async data(program, query) {
    return this.#json(`${this.home}/page/data/${encodeURIComponent(program)}?${new URLSearchParams(query)}`, DATA_TIMEOUT_MILLIS);
  }

  async #json(url, timeoutMillis) {
    const response = await this.#fetch(url, timeoutMillis);
    if (response.status === 404) return null;
    if (!response.ok) throw new Refused((await response.text()).trim() || response.statusText);
    return response.json();
  }

  /** Sends an administrative action to the node that served the page. Other members would refuse it as cross-origin. */
  async change(change, member) {
    const response = await this.#fetch(`${this.home}/page/change`, 130_000, {
      method: 'POST',
      body: new URLSearchParams({ change, member }),
    });
    const text = (await response.text()).trim();
    if (response.status === 500 || response.status === 502 || response.status === 504) throw new Error(text);
    if (!response.ok) throw new Refused(text || response.statusText);
  }

  #fetch(url, timeoutMillis, more = {}) {
    // Omitting the browser's credentials keeps the browser from showing its own password dialog.
    const headers = this.authorization ? { authorization: this.authorization } : {};
    return fetch(url, { credentials: 'omit', cache: 'no-store', signal: AbortSignal.timeout(timeoutMillis), headers, ...more });
  }
}
