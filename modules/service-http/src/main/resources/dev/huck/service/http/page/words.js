// Numbers and names for people, and elements without markup: whatever text comes in stays text.

const counts = new Intl.NumberFormat('en');

export const clock = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });

export const count = (n) => counts.format(n);

export const plural = (n, one, many = `${one}s`) => `${count(n)} ${n === 1 ? one : many}`;

/** A duration in nanoseconds, in two digits. */
export function duration(nanos) {
  if (!Number.isFinite(nanos)) return '–';
  const millis = nanos / 1e6;
  if (millis < 0.01) return '< 0.01 ms';
  if (millis < 1) return `${millis.toPrecision(2)} ms`;
  return millis < 1000 ? `${millis < 10 ? millis.toFixed(1) : Math.round(millis)} ms` : `${(millis / 1000).toFixed(1)} s`;
}

/** A longer one in milliseconds: how long ago something was. */
export function span(millis) {
  const seconds = Math.max(0, Math.round(millis / 1000));
  if (seconds < 60) return `${seconds} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ${minutes % 60} min` : `${Math.floor(hours / 24)} days`;
}

/** Leaves out what all addresses have in common: the host, or the port. */
export function shortener(addresses) {
  const parts = addresses.map((address) => [address.slice(0, address.lastIndexOf(':')), address.slice(address.lastIndexOf(':'))]);
  const same = (i) => parts.every((each) => each[i] === parts[0][i]);
  if (addresses.length < 2) return (address) => address;
  if (same(0)) return (address) => address.slice(address.lastIndexOf(':'));
  if (same(1)) return (address) => address.slice(0, address.lastIndexOf(':'));
  return (address) => address;
}

export const byId = (id) => document.getElementById(id);

export function element(tag, type = '', text = '') {
  const made = document.createElement(tag);
  if (type) made.className = type;
  if (text) made.textContent = text;
  return made;
}

/** Leaves what is the same alone, so that nobody loses a selection and screen readers stay quiet. */
export function say(where, text) {
  if (where.textContent !== text) where.textContent = text;
}
