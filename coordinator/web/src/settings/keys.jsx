// SPDX-License-Identifier: MIT
// API keys.
import { send, session } from '../api.js';
import { moment, t } from '../i18n.js';
import { Do, Make, Part } from '../parts.jsx';
import { now } from '../store.js';
/** @import { Key } from '../types' */

const ROLES = ['viewer', 'responder', 'editor', 'admin'].map((value) => ({ value, text: value }));

export const Keys = () => (
  <Part
    name="keys"
    path="/keys"
    heads={['f_name', 'role', 'organization', 'used']}
    id={(/** @type {Key} */ k) => k.id}
    row={(k, again) => [
      k.name,
      k.role,
      k.organization || k.organizations?.join(', ') || t('all'),
      k.used_at ? moment(k.used_at, now.value) : '–',
      k.name !== session.value?.name && <Do sure key="remove" text={t('remove')} act={() => send('DELETE', `/keys/${k.id}`).then(again)} />,
    ]}
  >
    {(again) => (
      <Make
        title={t('new_key')}
        path="/keys"
        again={again}
        fields={{
          name: { label: t('f_name'), required: true },
          role: { label: t('role'), options: ROLES, first: 'viewer' },
          ...(session.value?.organizations?.length !== 1 && { organization: { label: t('organization'), hint: t('all_organizations') } }),
        }}
      />
    )}
  </Part>
);
