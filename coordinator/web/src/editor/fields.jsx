// SPDX-License-Identifier: MIT
// The arrangement of a monitor's fields. An option that is not named here appears in the part of its object, or under "More options".
import { useAnswer } from '../answer.js';
import { session } from '../api.js';
import { Field } from '../form.jsx';
import { getAll } from '../forms/object_page.jsx';
import { SchemaForm } from '../forms/schema_form.jsx';
import { milliseconds } from '../history.js';
import { t } from '../i18n.js';
/** @import { ControlProps, Json, Refusal } from '../forms/types' */

export const PARTS = {
  editor_request: ['request'],
  editor_expect: ['expect'],
  editor_where: ['regions', 'quorum'],
  editor_alerts: ['alert', 'parents'],
  editor_about: ['service', 'labels', 'memo'],
};

/** Both are shown, because either one replaces both defaults. */
const CERTIFICATE = ['expect.certificate_days.warning', 'expect.certificate_days.critical'];

/** The options that most monitors of a type need. @type {Record<string, string[]>} */
const COMMON = {
  http: ['expect.body_contains', 'expect.response_time.warning'],
  tcp: ['expect.response_time.warning'],
  websocket: ['expect.response_time.warning'],
  tls: CERTIFICATE,
  redirect: ['expect.final_url'],
  dns: ['request.record', 'request.server'],
  program: ['request.host'],
  udp: ['request.send', 'expect.body_contains'],
  grpc: ['request.tls', 'request.grpc_service'],
  heartbeat: ['expect.grace'],
  journey: ['steps'],
  browser: ['expect.body_contains', 'request.hosts', 'steps'],
};

/** @param {ControlProps} props */
function Organization({ label, value, write, error }) {
  const names = useAnswer(() => getAll('/organizations'), []).value?.map((o) => o.name);
  return (
    <Field {...{ label, error }} hint={t('default_organization')} list={names} value={value ?? ''} write={(x) => write(x || undefined)} />
  );
}

/** ADDRESSES: how many the target's name has. @param {{ value: Json, write: (value: Json) => void, refusal: Refusal, addresses?: number }} props */
export function MonitorFields({ addresses = 0, ...form }) {
  const { type, target } = form.value;
  const first = ['name', 'target', ...(COMMON[type] ?? [])];
  if (type === 'http' && /^https:/i.test(target)) first.push(...CERTIFICATE);
  if (addresses > 1) first.push('request.addresses');
  /** @type {Record<string, (props: ControlProps) => import('preact').ComponentChildren>} */
  const controls = {
    organization: (props) => <Organization {...props} />,
    'expect.response_time.warning': ({ value, write, error }) => (
      <Field
        label={t('f_slow')}
        type="number"
        value={value ? String(milliseconds(String(value), 0)) : ''}
        write={(ms) => write(ms ? `${ms}ms` : undefined)}
        error={error}
      />
    ),
  };
  if (addresses > 1)
    controls['request.addresses'] = ({ label, value, write, error }) => (
      <Field
        {...{ label, write, error }}
        value={value ?? 'any'}
        hint={t('f_addresses_hint', { n: addresses })}
        options={[
          { value: 'any', text: t('f_addresses_any') },
          { value: 'all', text: t('f_addresses_all') },
        ]}
      />
    );
  return (
    <SchemaForm
      {...form}
      schema="monitor"
      words={`${type}.monitor`}
      first={[...first, 'interval', 'organization']}
      parts={PARTS}
      omit={session.value?.organizations?.length === 1 ? ['type', 'organization'] : ['type']}
      controls={controls}
    />
  );
}
