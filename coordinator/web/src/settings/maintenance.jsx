// SPDX-License-Identifier: MIT
// Planned maintenance, and the mutes that are in effect.
import { useState } from 'preact/hooks';
import { may, send } from '../api.js';
import { Field } from '../form.jsx';
import { ObjectPage } from '../forms/object_page.jsx';
import { moment, number, t } from '../i18n.js';
import { DAYS, dayWords } from '../notifications/days.js';
import { boxes } from '../notifications/receivers.jsx';
import { Do, Part } from '../parts.jsx';
import { monitors, now } from '../store.js';
/** @import { Kind } from '../forms/object_page.jsx' */
/** @import { ControlProps } from '../forms/types' */
/** @typedef {{ id: string, reason?: string, by: string, to: string, covers: number, organization?: string, organizations?: string[], monitors?: string[], services?: string[] }} Coverage */

const OFFERED_MAX = 12;
const MONTHLY = ['1', '15', 'last'];

/** @param {string | undefined} at */
const when = (at) => (at ? moment(at, now.value) : '–');
/** @param {string} id */
const nameOf = (id) => monitors.value.find((m) => m.id === id)?.name ?? id;

/** @param {Coverage} x */
function covered(x) {
  const names = [
    x.organization ?? x.organizations?.join(', '),
    ...(x.services ?? []),
    ...(x.monitors ?? []).slice(0, 3).map(nameOf),
  ].filter(Boolean);
  return number(x.covers) + (names.length ? ` (${names.join(' · ')}${x.monitors?.[3] ? ' …' : ''})` : '');
}

/** @param {ControlProps} props */
function MonitorChoice(props) {
  const [text, type] = useState('');
  const offered = monitors.value.filter((m) => m.name.toLowerCase().includes(text.toLowerCase())).slice(0, OFFERED_MAX);
  return (
    <>
      {monitors.value.length > OFFERED_MAX && <Field label={t('plan_find')} value={text} write={type} />}
      {boxes(
        offered.map((m) => m.id),
        nameOf,
      )(props)}
    </>
  );
}

/** @type {Kind} */
const MAINTENANCE = {
  title: 'maintenance',
  create: 'plan_new',
  none: 'plan_none',
  schema: 'maintenance',
  role: 'responder',
  list: '/maintenances',
  one: (id) => `/maintenances/${id}`,
  fresh: { for: '1h', match: 'all' },
  first: ['reason', 'monitors', 'from', 'for', 'announce'],
  parts: { plan_select: ['organization', 'services', 'labels', 'match'], plan_repeat: ['every', 'at', 'zone', 'to'] },
  controls: {
    monitors: (props) => <MonitorChoice {...props} />,
    every: (props) =>
      boxes([...DAYS, ...MONTHLY], (x) => (MONTHLY.includes(x) ? t(x === 'last' ? 'plan_last' : 'plan_day', { n: x }) : dayWords(x)))(
        props,
      ),
  },
  heads: ['quiet_why', 'from', 'until', 'plan_repeat', 'monitors'],
  row: (m) => [
    m.reason ?? '–',
    m.on ? t('now') : m.window ? when(m.window.from) : t('plan_over'),
    when(m.window?.to),
    m.every?.length ? `${m.every.map(dayWords).join(', ')} ${m.at} ${m.zone ?? 'UTC'}` : '–',
    covered(m),
  ],
  actions: (m, reload) =>
    may('responder') && m.on && <Do sure text={t('end')} act={() => send('POST', `/maintenances/${m.id}/end`).then(reload)} />,
};

export const Maintenance = () => (
  <ObjectPage kind={MAINTENANCE}>
    <Part
      heading="h2"
      name="mutes"
      path="/mutes"
      none={t('plan_no_mutes')}
      heads={['quiet_why', 'until', 'who', 'monitors']}
      id={(/** @type {Coverage} */ m) => m.id}
      row={(m, again) => [
        m.reason ?? '–',
        when(m.to),
        m.by,
        covered(m),
        may('responder') && <Do text={t('unmute')} act={() => send('DELETE', `/mutes/${m.id}`).then(again)} />,
      ]}
    />
  </ObjectPage>
);
