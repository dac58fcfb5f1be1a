// Draws the throughput, latency, memory and disk of the chosen node over the last hour.

import { source } from './source.js';
import { byId, clock, duration, element, linkToPage, named, rate, setText, size, span } from './words.js';

const HOUR_MILLIS = 3_600_000;
const MIN_SHOWN_MILLIS = 60_000;
const MAX_SHOWN_PARTS = 12;
const WIDTH = 360;
const HEIGHT = 100;

let cluster = null;
let chosen = ''; // the address of the member that the user has chosen; empty for the node that is being polled
let lastChoices = '';

/** Each chart's value at a point; NaN leaves a gap. Counters need the previous point, and may have been reset. */
const CHARTS = [
  {
    title: 'Throughput',
    about: () => 'client commands',
    format: (value) => `${rate(value)} /s`,
    value: (point, before) => (before?.commands <= point.commands ? ((point.commands - before.commands) * 1000) / (before.age - point.age) : NaN),
  },
  {
    title: 'Latency',
    about: () => 'mean per command',
    format: duration,
    value: (point, before) => (before?.commands < point.commands ? ((point.seconds - before.seconds) * 1e9) / (point.commands - before.commands) : NaN),
  },
  { title: 'Memory', about: (history) => `heap, of ${size(history.heap_max)}`, format: size, value: (point) => point.heap },
  { title: 'Disk', about: (history) => (history.disk_free ? `${size(history.disk_free)} free` : 'not measured'), format: size, value: (point) => point.disk || NaN },
];

function shape(tag, attributes) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => made.setAttribute(name, value));
  return made;
}

/** Splits the points at the gaps. */
function runs(points) {
  const all = [[]];
  for (const point of points) {
    if (Number.isFinite(point.value)) all.at(-1).push(point);
    else all.push([]);
  }
  return all.filter((run) => run.length);
}

function figure(chart, history, shown) {
  const points = history.points.map((point, i) => ({ age: point.age, value: chart.value(point, history.points[i - 1]) })).filter((point) => point.age <= shown);
  const known = points.filter((point) => Number.isFinite(point.value));
  const peak = Math.max(0, ...known.map((point) => point.value));
  const x = (point) => ((1 - point.age / shown) * WIDTH).toFixed(1);
  const y = (point) => (HEIGHT - (peak ? point.value / peak : 0) * HEIGHT * 0.92).toFixed(1);
  const plot = shape('svg', { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', 'aria-hidden': 'true' });
  for (const run of runs(points)) {
    const line = run.map((point) => `${x(point)},${y(point)}`).join(' L');
    plot.append(shape('path', { class: 'area', d: `M${x(run[0])},${HEIGHT} L${line} V${HEIGHT}` }), shape('path', { class: run.length > 1 ? 'line' : 'line dot', d: `M${line} h0` }));
  }

  const text = (point) => (Number.isFinite(point?.value) ? chart.format(point.value) : '–');
  const value = element('b', '', text(points.at(-1)));
  const about = element('small', '', chart.about(history));
  const now = Date.now();
  plot.addEventListener('pointermove', (event) => {
    const box = plot.getBoundingClientRect();
    const age = ((box.right - event.clientX) / box.width) * shown;
    const nearest = points.reduce((best, point) => (Math.abs(point.age - age) < Math.abs(best.age - age) ? point : best), points[0]);
    if (!nearest) return;
    setText(value, text(nearest));
    setText(about, `at ${clock.format(now - nearest.age)}`);
  });
  plot.addEventListener('pointerleave', () => {
    setText(value, text(points.at(-1)));
    setText(about, chart.about(history));
  });

  const caption = element('figcaption');
  caption.append(element('span', '', chart.title), value, about);
  const axis = element('p', 'axis');
  axis.append(element('span', '', `${span(shown)} ago`), element('span', '', peak ? `peak ${chart.format(peak)}` : ''));
  const made = element('figure');
  made.append(caption, plot, axis);
  return made;
}

function draw(history) {
  const oldest = history.points[0]?.age ?? 0;
  const shown = Math.min(HOUR_MILLIS, Math.max(1, Math.ceil(oldest / MIN_SHOWN_MILLIS)) * MIN_SHOWN_MILLIS);
  setText(byId('measured'), `of ${named(cluster.nameAt(history.node))}${oldest < HOUR_MILLIS - MIN_SHOWN_MILLIS ? ', since it started' : ''}`);
  byId('charts').replaceChildren(...CHARTS.map((chart) => figure(chart, history, shown)));
  showMemory(history.memory ?? []);
}

/** Lists the largest parts of the node's state. */
function showMemory(parts) {
  const hasGroups = parts.some((part) => part.group !== 'default');
  const largest = [...parts].sort((one, other) => other.bytes - one.bytes).slice(0, MAX_SHOWN_PARTS);
  byId('memory').hidden = !largest.length;
  byId('memory').replaceChildren(
    element('span', '', 'In the heap:'),
    ...largest.map(({ group, kind, bytes }) => element('span', '', `${kind}${hasGroups ? ` of ${group}` : ''} ${size(bytes)}`)),
  );
}

/** The member may be down or of an earlier release, or it may refuse a page that was not opened at a member's address. */
function showLink(address) {
  const name = named(cluster.nameAt(address));
  const why = `The charts of ${name} can’t be read from here: `;
  setText(byId('measured'), `of ${name}`);
  byId('charts').replaceChildren();
  if (byId('uncharted').firstChild?.textContent !== why) byId('uncharted').replaceChildren(why, linkToPage(address, name), '.');
}

/** Shows the chosen member's charts. The argument is the history of the node that is being polled, if it is at hand. */
export async function showCharts(polled) {
  const address = chosen;
  const history = (!address && polled) || (await source.history(address).catch(() => null));
  if (address !== chosen) return;
  byId('uncharted').hidden = Boolean(history);
  if (history) draw(history);
  else showLink(address || cluster.node);
}

/** Replaces the options only if they have changed, because an open list would close. */
export function offerCharts(now) {
  cluster = now;
  if (!cluster.members.some((member) => member.address === chosen)) chosen = '';
  const choices = JSON.stringify([cluster.node, cluster.members.map((member) => [member.id, member.address])]);
  if (choices === lastChoices) return;
  lastChoices = choices;
  byId('charted').hidden = cluster.members.length < 2;
  byId('charted').replaceChildren(...cluster.members.map(({ id, address }) => new Option(id, address, false, address === (chosen || cluster.node))));
}

export function listenToCharts() {
  byId('charted').addEventListener('change', ({ target }) => {
    chosen = target.value === cluster.node ? '' : target.value;
    showCharts(null);
  });
}
