// Fetches the cluster's status from the node that served the page, or from the other members if that node is down.

import { originOf } from './words.js';

const POLL_TIMEOUT_MILLIS = 2500;
const DATA_TIMEOUT_MILLIS = 30_000;

/** The user is not allowed to see the cluster's status. */
export class Denied extends Error {}

/** The node has refused a request, so an administrative action was definitely not performed. */
export class Refused extends Error {
  constructor(reason, status) {
    super(reason);
    this.status = status;
  }
}

/** Returns a sentence that tells the user why a request has failed. */
export function explain(problem) {
  return problem instanceof Refused ? problem.message : `${location.host} is not responding.`;
}

/** A proxy's error page is no reason that a user could read. */
async function refusalOf(response) {
  const type = response.headers.get('content-type') ?? '';
  const text = type.includes('html') ? '' : (await response.text()).trim();
  const reason = type.includes('problem+json') ? JSON.parse(text).detail : text;
  return new Refused(reason || `${location.host} has answered with the status ${response.status}.`, response.status);
}

/** The URL of the node that served the page, with a proxy's path prefix and without a final slash. */
const HOME = new URL('..', import.meta.url).href.slice(0, -1);

/** The login lasts as long as the browser's tab. A browser that blocks the storage only forgets the login at a reload. */
function withStorage(action) {
  try {
    return action(sessionStorage, `huck login ${HOME}`);
  } catch {
    return null;
  }
}

class Source {
  home = HOME;
  at = HOME;
  authorization = withStorage((storage, key) => storage.getItem(key));
  mayChange = null; // the actions that the user may perform; known after the first response
  members = [];
  events = []; // those of the node and those of the cluster, which are numbered separately
  isAnswered = false; // whether the latest poll got a response
  isBlocked = false; // whether the content security policy has blocked a member, which has joined since the page was loaded

  login(user, password) {
    const both = new TextEncoder().encode(`${user || 'default'}:${password}`);
    this.authorization = `Basic ${btoa(String.fromCharCode(...both))}`;
    this.mayChange = null;
    withStorage((storage, key) => storage.setItem(key, this.authorization));
  }

  /** Returns why the node that served the page refuses the login; empty if it accepts the login or does not respond. */
  async loginRefusal() {
    try {
      await this.json('/page/login');
    } catch (problem) {
      if (problem.status < 500) return problem.message;
    }
    return '';
  }

  logout() {
    withStorage((storage, key) => storage.removeItem(key));
    this.authorization = null;
    this.mayChange = null;
    this.events = [];
  }

  get isHome() {
    return this.at === this.home;
  }

  /** Whether the page may read each member. The other members refuse a page that was not opened at a member's own address. */
  get mayReadAllMembers() {
    return !this.isBlocked && this.members.some((address) => URL.parse(originOf(address))?.origin === location.origin);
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
    const { authorization } = this;
    const rights = this.mayChange === null && origin === this.home ? '&rights' : '';
    const response = await this.#fetch(`${origin}/page/cluster?after=${after}${cursors}${rights}`, POLL_TIMEOUT_MILLIS);
    if (response.status === 401) throw new Denied(this.authorization ? (await refusalOf(response)).message : '');
    if (response.status === 403 || response.status === 421) throw await refusalOf(response);
    if (!response.ok) throw new Error(response.statusText);
    const state = await response.json();
    if (authorization !== this.authorization) return state; // The rights and the events are those of the previous user.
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
    return this.#json(await this.#fetch(`${address ? originOf(address) : this.at}/page/history`, POLL_TIMEOUT_MILLIS));
  }

  /** Sends a request with the user's login to the node that served the page. Rejects only if no response arrives. */
  fetch(path, { timeoutMillis = DATA_TIMEOUT_MILLIS, ...options } = {}) {
    return this.#fetch(`${this.home}${path}`, timeoutMillis, options);
  }

  /** Like fetch(), but returns the parsed body, and throws the node's reason if the node refuses. */
  async json(path, options) {
    return this.#json(await this.fetch(path, options));
  }

  async #json(response) {
    if (!response.ok) throw await refusalOf(response);
    return response.json();
  }

  /** Sends an administrative action to the node that served the page. Other members would refuse it as cross-origin. */
  async change(change, member) {
    const response = await this.#fetch(`${this.home}/page/change`, 130_000, {
      method: 'POST',
      body: new URLSearchParams({ change, member }),
    });
    if (response.ok) return;
    const refusal = await refusalOf(response);
    throw [500, 502, 504].includes(response.status) ? new Error(refusal.message) : refusal;
  }

  #fetch(url, timeoutMillis, { headers, signal, ...more } = {}) {
    return fetch(url, {
      credentials: 'omit', // This keeps the browser from showing its own password dialog.
      cache: 'no-store',
      signal: AbortSignal.any([AbortSignal.timeout(timeoutMillis), ...(signal ? [signal] : [])]),
      headers: { ...(this.authorization && { authorization: this.authorization }), ...headers },
      ...more,
    });
  }
}

export const source = new Source();
addEventListener('securitypolicyviolation', () => (source.isBlocked = true));
