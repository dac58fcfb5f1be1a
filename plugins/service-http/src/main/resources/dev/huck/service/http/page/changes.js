// The dialog for administrative actions. The node that served the page forwards each action to the leader.

import { askFirst } from './confirm.js';
import { Refused, source } from './source.js';
import { byId, element, linkToPage, named, plural, sentence, setText } from './words.js';

const CHOICES = {
  transfer: ['Transfer leadership', 'Makes this member the leader. Writes pause briefly.'],
  snapshot: ['Take a snapshot', 'The log can then be compacted up to the snapshot.'],
  remove: ['Remove member', 'Stop the node afterwards. To add it again, start it with an empty directory.'],
  add: ['Add member', 'The node must be running and belong to no cluster. It votes once it has caught up.'],
};

let cluster = null;

function isApplicable(change, member) {
  if (!source.mayChange?.has(change)) return false;
  if (change === 'add') return member === null;
  if (member === null) return false;
  if (change === 'snapshot') return member === cluster.node;
  return change === 'transfer' ? member !== cluster.leaderMember?.address : cluster.members.length > 1;
}

function choiceRow(change, member) {
  const [title, about] = CHOICES[change];
  const row = element('p', 'choice');
  const button = element('button', change === 'remove' ? 'danger' : 'main', title);
  button.type = 'button';
  button.addEventListener('click', () => run(change, member ?? byId('address').value.trim(), title));
  row.append(button, element('span', '', about));
  return row;
}

function confirmRemoval(address) {
  const { id } = cluster.members.find((member) => member.address === address) ?? { id: address };
  const left = cluster.members.filter((member) => member.address !== address);
  const down = left.filter((member) => member.isSilent).length;
  const sentences = [
    address === cluster.leaderMember?.address ? 'It is the leader, so writes pause until another member leads.' : '',
    `${plural(left.length, 'member')} will be left${down ? `, of which ${down} ${down === 1 ? 'is' : 'are'} not responding` : ''}.`,
    left.length < 3 ? 'One failure will then stop the cluster.' : '',
    'The node can only be added again with an empty directory.',
  ];
  return askFirst({ title: `Remove ${named(id)} from the cluster?`, text: sentences.join(' ').trim(), action: 'Remove member' });
}

async function run(change, member, title) {
  if (!member) {
    byId('address').focus();
    return;
  }
  if (change === 'remove' && !(await confirmRemoval(member))) return;
  const buttons = [...byId('choices').querySelectorAll('button')];
  buttons.forEach((button) => (button.disabled = true));
  setText(byId('outcome'), `${title} …`);
  try {
    await source.change(change, member);
    setText(byId('outcome'), 'Done.');
    if (change === 'remove') byId('choices').replaceChildren();
  } catch (problem) {
    setText(byId('outcome'), `${problem instanceof Refused ? 'Not done' : 'May have been done'}: ${problem.message}`);
  } finally {
    buttons.forEach((button) => (button.disabled = false));
  }
}

/** Opens the dialog for a member, or for adding a member if the argument is null. */
export function manage(member) {
  setText(byId('subject'), member === null ? 'Add a member' : sentence(named(cluster.nameAt(member))));
  setText(byId('outcome'), '');
  setText(byId('about'), '');
  byId('which').hidden = member !== null;
  const applicable = source.isHome ? Object.keys(CHOICES).filter((change) => isApplicable(change, member)) : [];
  byId('choices').replaceChildren(...applicable.map((change) => choiceRow(change, member)));
  if (!applicable.length) {
    const elsewhere = source.isHome ? member : cluster.node;
    const why = source.isHome ? 'No action is available on this page' : `${location.host} is not responding`;
    byId('about').replaceChildren(`${why}: `, linkToPage(elsewhere, named(cluster.nameAt(elsewhere))), '.');
    byId('which').hidden = true;
  }
  byId('change').showModal();
}

export function listenToChanges() {
  byId('add').addEventListener('click', () => manage(null));
  byId('address').addEventListener('keydown', (event) => {
    if (event.key === 'Enter') {
      event.preventDefault(); // Enter would otherwise close the dialog.
      byId('choices').querySelector('button')?.click();
    }
  });
}

export function showChanges(now) {
  cluster = now;
  byId('add').hidden = !source.mayChange?.has('add');
}
