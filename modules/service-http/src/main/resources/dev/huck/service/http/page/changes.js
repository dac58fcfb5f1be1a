// Changes to the cluster, for users who may make them. The page's node passes them on to the leader.

import { Refused } from './source.js';
import { byId, element, say } from './words.js';

const CHOICES = {
  transfer: ['Make it the leader', 'Takes a moment. Writes wait meanwhile.'],
  snapshot: ['Take a snapshot', 'The log before it can then be shortened.'],
  remove: ['Remove it', 'Then stop it. To add it again, start it with an empty directory.'],
  add: ['Add it', 'The node must be running and belong to no cluster. It votes once it has caught up.'],
};

let cluster = null;
let source = null;

function fits(change, member) {
  if (!source.mayChange?.has(change)) return false;
  if (change === 'add') return member === null;
  if (member === null) return false;
  if (change === 'snapshot') return member === cluster.node;
  return change === 'transfer' ? member !== cluster.head?.address : cluster.members.length > 1;
}

function choice(change, member) {
  const [title, about] = CHOICES[change];
  const row = element('p', 'choice');
  const button = element('button', change === 'remove' ? 'danger' : 'main', title);
  button.type = 'button';
  button.addEventListener('click', () => run(change, member ?? byId('address').value.trim(), title));
  row.append(button, element('span', '', about));
  return row;
}

async function run(change, member, title) {
  if (!member) {
    byId('address').focus();
    return;
  }
  const buttons = [...byId('choices').querySelectorAll('button')];
  buttons.forEach((button) => (button.disabled = true));
  say(byId('outcome'), `${title} …`);
  try {
    await source.change(change, member);
    say(byId('outcome'), 'Done.');
  } catch (problem) {
    say(byId('outcome'), `${problem instanceof Refused ? 'Not done' : 'May have been done'}: ${problem.message}`);
  } finally {
    buttons.forEach((button) => (button.disabled = false));
  }
}

/** Opens the dialog for a member; null for a new one. */
export function manage(member) {
  say(byId('subject'), member ?? 'Add a member');
  say(byId('outcome'), '');
  say(byId('about'), '');
  byId('which').hidden = member !== null;
  const fitting = source.isHome ? Object.keys(CHOICES).filter((change) => fits(change, member)) : [];
  byId('choices').replaceChildren(...fitting.map((change) => choice(change, member)));
  if (!fitting.length) {
    const elsewhere = source.isHome ? member : cluster.node;
    const link = element('a', '', `open the page of ${elsewhere}`);
    link.href = `${location.protocol}//${elsewhere}/`;
    const why = source.isHome ? 'There is nothing to change from here' : `${location.host} does not answer`;
    byId('about').replaceChildren(`${why}: `, link, '.');
    byId('which').hidden = true;
  }
  byId('change').showModal();
}

export function listenToChanges(from) {
  source = from;
  byId('add').addEventListener('click', () => manage(null));
  byId('address').addEventListener('keydown', (event) => {
    if (event.key === 'Enter') {
      event.preventDefault(); // which would close the dialog
      byId('choices').querySelector('button')?.click();
    }
  });
}

export function showChanges(now) {
  cluster = now;
  byId('add').hidden = !source.mayChange?.has('add');
}
