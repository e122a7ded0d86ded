// SPDX-License-Identifier: MIT
// Planned maintenance, and the mutes that are in effect.
import { Wrench } from 'lucide';
import { may, send } from '../api.js';
import { ObjectPage } from '../forms/object_page.jsx';
import { InheritedZone } from '../forms/inherited_zone.jsx';
import { NextRun } from '../forms/next_run.jsx';
import { SELECTOR_FIELDS, selectorWords } from '../forms/selector.jsx';
import { moment, number, t } from '../i18n.js';
import { DAYS, dayWords } from '../notifications/days.js';
import { boxes } from '../notifications/receivers.jsx';
import { organizationTitles, ownOrganization, severalOrganizations, timeZoneOf } from '../organizations.js';
import { Do, Part } from '../ui/parts.jsx';
import { now } from '../store.js';
import { Badge } from '../ui/badge.jsx';
/** @import { Kind } from '../forms/object_page.jsx' */
/** @import { Api } from '../types' */

const MONTHLY = ['1', '15', 'last'];

/** @param {string | undefined} at */
const when = (at) => (at ? <time dateTime={at}>{moment(at, now.value)}</time> : '–');

/** @param {Api<'mute'> | Api<'maintenance'>} x */
function covered(x) {
  const whose = severalOrganizations.value && organizationTitles(x);
  return `${number(x.covers)} (${[whose, selectorWords(x)].filter(Boolean).join(' · ')})`;
}

/** The end of a single window is stored, but the form asks for its duration, and the API refuses both together. @param {Api<'maintenance'>} m */
function withDuration(m) {
  const { to, ...rest } = m;
  if (m.every?.length || m.for || !m.from || !to) return m;
  const ms = Date.parse(to) - Date.parse(m.from);
  const [unit, size] = Object.entries({ d: 86400000, h: 3600000, m: 60000, s: 1000 }).find(([, size]) => ms % size === 0) ?? ['ms', 1];
  return ms > 0 ? { ...rest, for: `${ms / size}${unit}` } : m;
}

/** A single window has a duration or an end: whichever was entered last. @param {Api<'maintenance'>} next @param {Api<'maintenance'>} previous */
function withOneEnd(next, previous) {
  if (next.every?.length || !next.for || !next.to) return next;
  const { for: length, to, ...rest } = next;
  return to === previous.to ? { ...rest, for: length } : { ...rest, to };
}

/** The organization whose time zone a window of ORGANIZATION gets by default. @param {string} [organization] */
const zoneOwner = (organization) => (timeZoneOf(organization ?? '') ? organization : ownOrganization.value);

/** @type {Kind<'/maintenances'>} */
const MAINTENANCE = {
  title: 'maintenance',
  create: 'plan_new',
  none: 'plan_none',
  icon: Wrench,
  schema: 'maintenance',
  role: 'responder',
  list: '/maintenances',
  one: (id) => `/maintenances/${id}`,
  fresh: { for: '1h' },
  edited: withDuration,
  adjust: withOneEnd,
  first: ['reason', ...SELECTOR_FIELDS, 'from', 'for', 'to', 'announce'],
  parts: { plan_repeat: ['every', 'at', 'zone'] },
  controls: {
    every: (props) =>
      boxes([...DAYS, ...MONTHLY], (x) => (MONTHLY.includes(x) ? t(x === 'last' ? 'plan_last' : 'plan_day', { n: x }) : dayWords(x)))(
        props,
      ),
    zone: (props) => <InheritedZone {...props} organization={zoneOwner(props.organization)} />,
  },
  below: ({ organization, every, at, zone, from, for: length }, stored) =>
    !from && <NextRun of={{ organization: zoneOwner(organization), every, at, zone, for: length, from: stored?.ended_at }} />,
  heads: ['quiet_why', 'from', 'until', 'plan_repeat', 'monitors'],
  row: (m) => [
    m.reason ?? t('plan_no_reason'),
    <span key="from" class="cluster">
      {when(m.window?.from ?? m.from ?? m.created_at)}
      {!m.window && <Badge>{t('plan_over')}</Badge>}
      {m.on && <Badge state="maintenance">{t('plan_on')}</Badge>}
    </span>,
    when(m.window?.to ?? m.to),
    m.every?.length ? `${m.every.map(dayWords).join(', ')} ${m.at} ${m.zone ?? 'UTC'}` : '–',
    covered(m),
  ],
  actions: (m, reload) =>
    may('responder') && m.on && <Do sure text={t('end')} act={() => send('POST', `/maintenances/${m.id}/end`).then(reload)} />,
};

export const Maintenance = () => (
  <ObjectPage kind={MAINTENANCE}>
    <Part
      name="mutes"
      path="/mutes"
      none={t('plan_no_mutes')}
      heads={['quiet_why', 'until', 'who', 'monitors']}
      id={(/** @type {Api<'mute'>} */ m) => m.id}
      row={(m, reload) => [
        m.reason ?? t('plan_no_reason'),
        when(m.to),
        m.by,
        covered(m),
        may('responder') && <Do text={t('unmute')} act={() => send('DELETE', `/mutes/${m.id}`).then(reload)} />,
      ]}
    />
  </ObjectPage>
);
