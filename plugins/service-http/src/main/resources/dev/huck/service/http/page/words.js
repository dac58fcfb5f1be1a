// Formats numbers and addresses, and creates DOM elements. Text is only ever set as text content, never parsed as markup.

const counts = new Intl.NumberFormat('en');

export const clock = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });

export const count = (n) => counts.format(n);

export const plural = (n, one, many = `${one}s`) => `${count(n)} ${n === 1 ? one : many}`;

/** Formats a rate, with a decimal only if the rate is low. */
export const rate = (value) => (value < 10 ? String(Math.round(value * 10) / 10) : count(Math.round(value)));

/** Joins names as in a sentence, and cuts a long list. */
export function listOf(names, limit = 8) {
  const shown = names.length > limit ? [...names.slice(0, limit - 1), `${count(names.length - limit + 1)} more`] : names;
  return shown.length > 1 ? `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}` : shown.join('');
}

/** Returns a member's id for use in a sentence, where a bare number would read as a count. */
export const named = (id) => (/^\d+$/.test(id) ? `node ${id}` : id);

/** Capitalises a sentence that begins with a result of named(). An id keeps its own case. */
export const sentence = (text) => text.replace(/^node /, 'Node ');

export const naturalOrder = new Intl.Collator('en', { numeric: true }).compare;

/** Formats a duration in nanoseconds with about two significant digits. */
export function duration(nanos) {
  if (!Number.isFinite(nanos)) return '–';
  const millis = nanos / 1e6;
  if (millis < 0.01) return '< 0.01 ms';
  if (millis < 1) return `${millis.toPrecision(2)} ms`;
  return millis < 1000 ? `${millis < 10 ? millis.toFixed(1) : Math.round(millis)} ms` : `${(millis / 1000).toFixed(1)} s`;
}

/** Formats a number of bytes with about three significant digits. */
export function size(bytes) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  const scaled = bytes / 1024 ** power;
  return `${power && scaled < 100 ? scaled.toFixed(1) : Math.round(scaled)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** Formats a longer duration in milliseconds as seconds, minutes, hours or days. */
export function span(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} days`;
}

/** Returns a function that fits a member's id into a diagram, by omitting the host or port that all addresses share. */
export function shortener(members) {
  const split = (address) => [address.slice(0, address.lastIndexOf(':')), address.slice(address.lastIndexOf(':'))];
  const same = (i) => members.length > 1 && members.every((each) => split(each.address)[i] === split(members[0].address)[i]);
  const kept = same(0) ? 1 : same(1) ? 0 : -1;
  return (member) => (member.id === member.address && split(member.address)[kept]) || member.id;
}

/** Returns the URL of the member at an address, without a final slash. */
export const originOf = (address) => `${location.protocol}//${address}`;

export const byId = (id) => document.getElementById(id);

export function element(tag, type = '', text = '') {
  const made = document.createElement(tag);
  if (type) made.className = type;
  if (text) made.textContent = text;
  return made;
}

export function linkToPage(address, name) {
  const link = element('a', '', `open the page of ${name}`);
  link.href = `${originOf(address)}/`;
  return link;
}

/** Sets an element's text only if it differs, so that a text selection survives and screen readers do not repeat it. */
export function setText(where, text) {
  if (where.textContent !== text) where.textContent = text;
}

/** Describes the snapshot that a node is loading or receiving; returns an empty string if there is none. */
export function snapshotProgress(report) {
  for (const task of ['loading', 'receiving']) {
    const total = report[`snapshot_${task}_size_bytes`];
    const done = report[`snapshot_${task}_done_bytes`] ?? 0;
    if (total) return `${task} a snapshot: ${Math.floor((100 * done) / total)}% of ${count(Math.ceil(total / 2 ** 20))} MiB`;
  }
  return '';
}
