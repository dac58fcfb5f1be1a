// Asks the node for the cluster. If it is gone, the other members that it has named go on.

const PATIENCE = 2500;

/** The user may not see the cluster. */
export class Denied extends Error {}

/** A change was certainly not made. */
export class Refused extends Error {}

export class Source {
  home = location.origin;
  at = location.origin;
  authorization = null;
  mayChange = null; // known after the first answer
  members = [];
  events = [];
  isAnswered = false; // by the node that was asked last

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

  /** What the first member says that answers. */
  async ask() {
    const others = this.members.map((address) => `${location.protocol}//${address}`);
    for (const origin of new Set([this.at, this.home, ...others])) {
      try {
        const state = await this.#askAt(origin);
        if (!this.isHome) this.#lookHome();
        return state;
      } catch (problem) {
        if (problem instanceof Denied) throw problem;
      }
    }
    throw new Error('nobody answers');
  }

  async #askAt(origin) {
    // A node that was away may have started again, and then counts its events anew.
    const goesOn = origin === this.at && this.isAnswered;
    const after = (goesOn && this.events.at(-1)?.number) || 0;
    const rights = this.mayChange === null && origin === this.home ? '&rights' : '';
    const response = await this.#fetch(`${origin}/page/cluster?after=${after}${rights}`, PATIENCE);
    if (response.status === 401) throw new Denied(this.authorization ? await response.text() : '');
    if (!response.ok) throw new Error(response.statusText);
    const state = await response.json();
    this.at = origin;
    if (state.may) this.mayChange = new Set(state.may.map((each) => each.change));
    if (!goesOn || state.newest < after) this.events = [];
    this.events = [...this.events, ...state.events].slice(-200);
    this.members = state.members.map((member) => member.address);
    return state;
  }

  /** Returns to the page's own node once it is back. */
  async #lookHome() {
    if (this.looking) return;
    this.looking = true;
    try {
      await this.#fetch(`${this.home}/page/cluster?after=${Number.MAX_SAFE_INTEGER}`, PATIENCE);
      this.at = this.home;
      this.events = [];
    } catch {
      // Still gone.
    } finally {
      this.looking = false;
    }
  }

  /** Only the page's own node takes changes from it. */
  async change(change, member) {
    const response = await this.#fetch(`${this.home}/page/change`, 130_000, {
      method: 'POST',
      body: new URLSearchParams({ change, member }),
    });
    const text = (await response.text()).trim();
    if (response.status === 500 || response.status === 502 || response.status === 504) throw new Error(text);
    if (!response.ok) throw new Refused(text || response.statusText);
  }

  #fetch(url, patience, more = {}) {
    // Without the browser's own credentials, it does not ask for a password in a window of its own.
    const headers = this.authorization ? { authorization: this.authorization } : {};
    return fetch(url, { credentials: 'omit', cache: 'no-store', signal: AbortSignal.timeout(patience), headers, ...more });
  }
}
