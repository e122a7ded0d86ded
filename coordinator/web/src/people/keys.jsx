// SPDX-License-Identifier: MIT
// API keys.
import { get, send, session } from '../api.js';
import { t } from '../i18n.js';
import { Do, Make } from '../parts.jsx';
import { List, ROLES, when } from './list.jsx';
/** @import { Key } from '../types' */

export const Keys = () => (
  <List
    name="keys"
    title={t('s_keys')}
    load={() => get('/keys')}
    heads={['f_name', 'role', 'organization', 'used']}
    row={(/** @type {Key} */ k, again) => [
      k.name,
      k.role,
      k.organization || k.organizations?.join(', ') || t('all'),
      when(k.used_at),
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
  </List>
);
