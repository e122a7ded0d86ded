// SPDX-License-Identifier: MIT
// Invitations of people and wall screens, and the link that is shown once.
import { signal } from '@preact/signals';
import { useState } from 'preact/hooks';
import { send, session } from '../api.js';
import { Copy } from '../ui/copy.jsx';
import { Form, useRefusal } from '../forms/form.jsx';
import { Control } from '../forms/controls.jsx';
import { t } from '../i18n.js';
import { severalOrganizations } from '../organizations.js';
import { Button } from '../ui/button.jsx';
import { Dialog, DialogActions } from '../ui/dialog.jsx';
import { Field } from '../ui/field.jsx';
import { when } from './list.jsx';
import { roleOptions } from './roles.js';
/** @import { Input } from '../types' */
/** @import { Invitation } from './types' */

/** @typedef {Input<'invitation_request'>} Request */

/** The invitations whose links are shown, one after the other. They outlast the form that has made them. */
const made = signal(/** @type {Invitation[]} */ ([]));

/** @param {Request} request */
export async function invite(request) {
  const invitation = await send('POST', '/invitations', request);
  made.value = [...made.value, invitation];
}

/** A customer's person is invited to that organization only. @param {string} organization */
export const firstAccess = (organization) => ({ organizations: organization === 'default' ? undefined : [organization] });

export function InvitationLink() {
  const [invitation] = made.value;
  const close = () => {
    made.value = made.value.filter((x) => x !== invitation);
  };
  return invitation?.url ? (
    <Dialog key={invitation.id} title={t('invite_link')} onClose={close}>
      <p>
        {t(invitation.wall ? 'invite_made_wall' : 'invite_made', { name: invitation.name, at: when(invitation.until) })}{' '}
        {invitation.key_expires_at && t('access_ends', { at: when(invitation.key_expires_at) })}{' '}
        {invitation.networks && t('invite_networks', { networks: invitation.networks.join(', ') })}
      </p>
      <Copy text={invitation.url} />
      <DialogActions>
        <Button primary onClick={close}>
          {t('invite_done')}
        </Button>
      </DialogActions>
    </Dialog>
  ) : null;
}

/**
 * The role and the organizations of an invitation. OPTIONAL: the role may be none.
 * @param {{ value: Partial<Request>, write: (value: Partial<Request>) => void, refusal: ReturnType<typeof useRefusal>, optional?: boolean }} props
 */
export const AccessFields = ({ value, write, refusal, optional }) => (
  <>
    {!value.wall && (
      <Field
        label={t('role')}
        hint={t('invite_roles')}
        options={[...(optional ? [{ value: '', text: t('role_none') }] : []), ...roleOptions()]}
        value={value.role ?? ''}
        write={(role) => write({ ...value, role: /** @type {Request['role']} */ (role || undefined) })}
        error={refusal.say('role')}
      />
    )}
    {severalOrganizations.value && value.role && (
      <Control
        schema={{ type: 'array', 'x-refers-to': 'organization' }}
        label={t('invite_organizations')}
        hint={t('invite_organizations_hint', { sees: session.value?.organizations?.join(', ') ?? t('all') })}
        value={value.organizations}
        write={(organizations) => write({ ...value, organizations: /** @type {string[] | undefined} */ (organizations) })}
        error={refusal.say('organizations')}
      />
    )}
  </>
);

/** For a person who is listed already, or for a wall screen. @param {{ first: Request, close: () => void }} props */
export function InviteDialog({ first, close }) {
  const [value, setValue] = useState(/** @type {Request} */ ({ role: 'viewer', ...first })),
    refusal = useRefusal();
  return (
    <Dialog title={first.wall ? t('invite_wall') : t('invite_named', { name: first.name })} onClose={close}>
      <Form refusal={refusal} submit={() => invite(value).then(close)}>
        {first.wall && (
          <Field
            label={t('f_name')}
            required
            value={value.name}
            write={(name) => setValue({ ...value, name })}
            error={refusal.say('name')}
          />
        )}
        <AccessFields {...{ value, refusal }} write={(access) => setValue({ ...value, ...access })} />
        <DialogActions onCancel={close}>
          <Button primary type="submit">
            {t('invite_create')}
          </Button>
        </DialogActions>
      </Form>
    </Dialog>
  );
}
