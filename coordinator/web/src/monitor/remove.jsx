// SPDX-License-Identifier: MIT
// Removes a monitor, after a question that names the status pages and SLOs that list it.
import { get, send } from '../api.js';
import { t } from '../i18n.js';
import { go } from '../place.js';
import { refresh } from '../store.js';
import { Callout } from '../ui/callout.jsx';
import { confirm } from '../ui/messages.js';

/** @param {{ id: string, name: string }} monitor */
export async function removeMonitor({ id, name }) {
  const { warnings } = await get(`/monitors/${id}/removal-warnings`);
  const notes = warnings.map(({ message }) => (
    <Callout key={message} tone="degraded">
      <bdi>{message.charAt(0).toUpperCase() + message.slice(1)}</bdi>
    </Callout>
  ));
  const action = t(notes.length ? 'editor_remove_anyway' : 'remove');
  if (!(await confirm({ title: t('remove'), subject: name, text: notes.length ? notes : undefined, action, danger: true }))) return;
  await send('DELETE', `/monitors/${id}`);
  refresh();
  go('/');
}
