// SPDX-License-Identifier: MIT
// One probe, and what an operator can do with it; and the regions.
import { MapPin } from 'lucide';
import { useState } from 'preact/hooks';
import { useLive } from '../answer.js';
import { get, may, send } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { ObjectPage } from '../forms/object_page.jsx';
import { ReloadNotes } from '../home/reloads.jsx';
import { moment, number, t } from '../i18n.js';
import { title } from '../marks.jsx';
import { Do } from '../ui/parts.jsx';
import { go } from '../place.js';
import { now, probes, refresh } from '../store.js';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Panel } from '../ui/panel.jsx';
import { Joining } from './add.jsx';
import { Standing } from './probes.jsx';
import { Reason } from './reason.jsx';

/** @param {{ name: string }} props */
export function ProbePage({ name }) {
  const id = encodeURIComponent(name);
  const { value: p, error, replace } = useLive(() => get(`/probes/${id}`), [id]);
  const [credentials, setCredentials] = useState(/** @type {import('./add.jsx').Credentials | null} */ (null));
  /** @param {Promise<import('../types').Probe>} request */
  const change = async (request) => {
    const probe = await request;
    replace(probe);
    setCredentials(probe.token ? probe : null);
    refresh();
  };
  const remove = async () => {
    await send('DELETE', `/probes/${id}`);
    await refresh();
    go('/probes');
  };
  const actions = [
    p?.standing === 'drained'
      ? { text: 'probe_undrain', hint: 'probe_drain_hint', act: () => change(send('POST', `/probes/${id}/undrain`)) }
      : { text: 'probe_drain', hint: 'probe_drain_hint', act: () => change(send('POST', `/probes/${id}/drain`)) },
    { text: 'probe_renew', hint: 'probe_renew_hint', sure: true, act: () => change(send('POST', `/probes/${id}/token`)) },
    { text: 'probe_revoke', hint: 'probe_revoke_hint', sure: true, act: () => change(send('POST', `/probes/${id}/revoke`)) },
    { text: 'remove', hint: 'probe_remove_hint', sure: true, act: remove },
  ];
  const facts = p && {
    region: title(p.region),
    organization: p.organization,
    heard: p.heard_at && moment(p.heard_at, now.value),
    self_test: p.heard_at && t(`st_${p.self_test}`),
    checks: p.monitors && number(p.monitors),
    version: p.software,
    regions_address: p.address,
  };
  return (
    <>
      <PageHeader
        title={<bdi>{name}</bdi>}
        badge={p && <Standing p={p} />}
        description={p && <Reason p={p} />}
        back={{ href: '/probes', text: t('probes') }}
      />
      <Problem error={error} />
      {!p && !error && <Loading />}
      {p?.reload && <ReloadNotes {...p.reload} name={p.name} />}
      {facts && (
        <Panel>
          <dl class="probe-facts">
            {Object.entries(facts)
              .filter(([, value]) => value)
              .map(([key, value]) => (
                <div key={key}>
                  <dt>{t(key)}</dt>
                  <dd>{value}</dd>
                </div>
              ))}
          </dl>
        </Panel>
      )}
      {credentials && <Joining probe={credentials} />}
      {p && may('operator') && (
        <Panel flush title={t('probe_manage')}>
          <ul class="probe-actions">
            {actions.map(({ text, hint, sure, act }) => (
              <li key={hint}>
                <p>{t(hint)}</p>
                <span>
                  <Do {...{ sure, act }} text={t(text)} subject={name} consequence={t(hint)} />
                </span>
              </li>
            ))}
          </ul>
        </Panel>
      )}
    </>
  );
}

export const Regions = () => (
  <ObjectPage
    kind={{
      title: 'probe_regions',
      create: 'probe_region_create',
      none: 'probe_regions_none',
      icon: MapPin,
      schema: 'region',
      named: {},
      list: '/regions',
      one: (id) => `/regions/${id}`,
      id: (r) => r.name,
      fixed: true,
      first: ['name', 'title'],
      heads: ['f_name', 'f_title', 'probes'],
      row: (r) => [r.name, r.title ?? '–', number(probes.value.filter((p) => p.region === r.name).length)],
    }}
  />
);
