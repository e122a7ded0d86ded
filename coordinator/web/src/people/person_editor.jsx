// SPDX-License-Identifier: MIT
// The form of a person: the ways to be reached and, for a new one, the role. One save stores the ways and creates the invitation.
import { may } from '../api.js';
import { namesOf } from '../forms/identifier.js';
import { t } from '../i18n.js';
import { SENDERS, WAYS, canSend } from '../notifications/contacts.js';
import { takenNames } from '../notifications/document.js';
import { ItemEditor } from '../notifications/item_editor.jsx';
import { useMissingSenders } from '../notifications/senders.jsx';
import { place } from '../place.js';
import { showError } from '../ui/messages.js';
import { AccessFields, firstAccess, invite } from './invitations.jsx';
/** @import { JsonObject } from '../forms/types' */
/** @import { Receivers } from '../notifications/types' */
/** @import { Request } from './invitations.jsx' */

/** @param {JsonObject} value */
const hasWays = (value) => [...WAYS, 'channels'].some((key) => value[key]);

/** @param {import('../notifications/receivers.jsx').Props & { dialog?: import('../notifications/item_editor.jsx').InDialog }} props */
export function PersonEditor({ receivers, reload, dialog }) {
  const senders = useMissingSenders({ receivers, reload }, Object.keys(SENDERS));
  const query = new URLSearchParams(dialog ? '' : place.value.search),
    login = query.get('title'); // the name of a login that gets its first ways
  const invites = may('admin') && !query.has('edit') && !login;
  /** @param {JsonObject} value @returns {Partial<Request>} */
  const accessOf = (value) => ({ ...firstAccess(receivers.organization), .../** @type {object} */ (value.access) });
  /** Somebody who only logs in is not among the receivers. @param {Receivers} latest @param {JsonObject} value @returns {[Receivers, JsonObject | null]} */
  const expand = (latest, value) => {
    const { access: _, ...person } = value;
    return [latest, !dialog && value.name && accessOf(value).role && !hasWays(value) ? null : person];
  };
  /** Once the ways are stored, the form must close even if the invitation fails; the list offers it again. @param {JsonObject} value */
  const after = async (value) => {
    const access = accessOf(value);
    if (!access.role) return;
    const invited = invite({ ...access, name: String(value.title ?? value.name), owner: hasWays(value) ? String(value.name) : undefined });
    await (hasWays(value) ? invited.catch(showError) : invited);
  };
  const omit = ['formerly', ...WAYS.filter((way) => !canSend(receivers, way)), ...(receivers.channels.length ? [] : ['channels'])];
  return (
    <>
      <ItemEditor
        {...{ receivers, reload, dialog, expand, after }}
        list="people"
        title={t('contact_title')}
        create={t('contact_new')}
        fresh={login ? namesOf(login, { taken: takenNames(receivers, 'people') }) : undefined}
        options={() => ({ first: ['name', ...WAYS, 'channels'], omit })}
        more={({ draft: { value, write, refusal } }) => (
          <>
            {senders.offer}
            {invites && <AccessFields optional {...{ refusal }} value={accessOf(value)} write={(access) => write({ ...value, access })} />}
          </>
        )}
      />
      {senders.dialog}
    </>
  );
}
