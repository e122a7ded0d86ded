// SPDX-License-Identifier: MIT
// Organizations, with their quotas.
import { Building } from 'lucide';
import { useEffect } from 'preact/hooks';
import { ObjectPage } from '../forms/object_page.jsx';
import { confirmZone } from '../notifications/consequences.jsx';
import { browserZone } from '../forms/time_zones.js';
import { lang, number, t } from '../i18n.js';
import { readOrganizations, timeZoneOf } from '../organizations.js';
import { Badge } from '../ui/badge.jsx';
import { Button } from '../ui/button.jsx';
/** @import { Kind } from '../forms/object_page.jsx' */

/** @type {Kind<'/organizations'>} */
const ORGANIZATION = {
  title: 's_organizations',
  create: 'new_organization',
  none: 'organizations_none',
  icon: Building,
  schema: 'organization',
  role: 'operator',
  list: '/organizations',
  one: (name) => `/organizations/${name}`,
  id: (o) => o.name,
  named: {},
  get fresh() {
    return { time_zone: timeZoneOf('default') ?? browserZone(), ...(lang.value !== 'en' && { language: lang.value }) };
  },
  // The coordinator keeps a zone that is omitted.
  adjust: (next, previous) => (previous.time_zone && !next.time_zone ? { ...next, time_zone: '' } : next),
  first: ['name', 'title', 'time_zone', 'language'],
  omit: ['defaults'], // they have a form of their own, under Files and defaults
  parts: { 'l_organization.quotas': ['quotas'] },
  confirm: async ({ time_zone: zone }, stored) => zone === stored.time_zone || confirmZone(stored.name, zone),
  heads: ['f_name', 'monitors', 'worst'],
  row: (o) => [
    o.title ? `${o.title} (${o.name})` : o.name,
    number(o.monitors ?? 0) + (o.quotas?.monitors === undefined ? '' : ` / ${number(o.quotas.monitors)}`),
    o.worst ? <Badge state={o.worst.state} /> : '–',
  ],
  actions: (o) => <Button href={`/?org=${encodeURIComponent(o.name)}`}>{t('overview')}</Button>,
};

export function Organizations() {
  // The other pages show organizations as soon as there is a second one.
  useEffect(() => readOrganizations, []);
  return <ObjectPage kind={ORGANIZATION} />;
}
