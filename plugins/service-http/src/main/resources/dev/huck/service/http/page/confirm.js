// Asks the user before an action that removes or overwrites something.

import { byId, setText } from './words.js';

/** Resolves to true only if the user presses the button that is labelled with the action. */
export function askFirst({ title, text, detail = '', action }) {
  const dialog = byId('confirm');
  if (dialog.open) return Promise.resolve(false); // One answer must not confirm two questions.
  setText(byId('confirm-title'), title);
  setText(byId('confirm-text'), text);
  setText(byId('confirm-detail'), detail);
  setText(byId('confirm-yes'), action);
  dialog.returnValue = '';
  dialog.showModal();
  return new Promise((resolve) => dialog.addEventListener('close', () => resolve(dialog.returnValue === 'yes'), { once: true }));
}
