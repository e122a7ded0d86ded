// SPDX-License-Identifier: MIT
// Keys with which probes register themselves.
import { KeyRound } from 'lucide';
import { useState } from 'preact/hooks';
import { Copy } from '../ui/copy.jsx';
import { ObjectPage } from '../forms/object_page.jsx';
import { moment, t } from '../i18n.js';

export function EnrolmentKeys() {
  const [join, setJoin] = useState('');
  return (
    <ObjectPage
      kind={{
        title: 'enrol_title',
        create: 'enrol_create',
        none: 'enrol_none',
        icon: KeyRound,
        schema: 'enrolment_key',
        list: '/enrolment-keys',
        one: (id) => `/enrolment-keys/${id}`,
        role: 'operator',
        fixed: true,
        named: {},
        first: ['name', 'region', 'max_probes', 'expires_at'],
        heads: ['f_name', 'region', 'probes', 'until'],
        row: (k) => [k.name, k.region, `${k.probes} / ${k.max_probes}`, k.expires_at ? moment(k.expires_at, 0) : '–'],
        created: (k) => setJoin(k.join ?? ''),
      }}
    >
      {join && (
        <div class="joining">
          <p role="status">{t('enrol_copy')}</p>
          <Copy text={`QUORATE_JOIN=${join}`} />
        </div>
      )}
    </ObjectPage>
  );
}
