// SPDX-License-Identifier: MIT
// The list of status pages and their editor. ?page=NAME shows the incidents and subscribers of one, and ?badges=NAME its badges.
import { identifierOf } from '../forms/identifier.js';
import { InheritedZone } from '../forms/inherited_zone.jsx';
import { ObjectPage } from '../forms/object_page.jsx';
import { owner } from '../forms/selector.jsx';
import { t } from '../i18n.js';
import { ifSeveral, organizationTitle, ownOrganization } from '../organizations.js';
import { place, where } from '../place.js';
import { Button } from '../ui/button.jsx';
import { Badges } from './badges.jsx';
import { ImageInput } from './image.jsx';
import { Manage } from './manage.jsx';
import { Preview } from './preview.jsx';
import { Components, Links } from './rows.jsx';
/** @import { Kind } from '../forms/object_page.jsx' */
/** @import { Page } from './types' */

const NAMING = { fallback: 'status', valid: /^[a-z0-9][a-z0-9-]{0,63}$/ };

/** @type {Kind<'/status-pages'>} */
const KIND = {
  title: 's_pages',
  create: 'new_page',
  none: 'no_pages',
  loss: 'sp_loss',
  schema: 'status_page',
  list: '/status-pages',
  one: (id) => `/status-pages/${id}`,
  id: (p) => p.name,
  // Names are unique among all organizations, and a customer cannot see which are taken.
  fallback: ({ organization = 'default' }) => (organization === 'default' ? NAMING.fallback : identifierOf(organization, NAMING)),
  first: ['organization', 'name', 'title', 'components'],
  parts: {
    sp_appearance: ['logo', 'dark_logo', 'icon', 'color', 'home', 'contact', 'links'],
    sp_locale: ['language', 'time_zone'],
    sp_access: ['email_channel', 'private', 'host', 'embed_origins'],
  },
  heading: (name) => t('sp_edit', { name }),
  controls: {
    organization: owner,
    components: (props) => <Components {...props} />,
    links: (props) => <Links {...props} />,
    logo: (props) => <ImageInput {...props} />,
    dark_logo: (props) => <ImageInput {...props} dark />,
    icon: (props) => <ImageInput {...props} />,
    time_zone: (props) => <InheritedZone {...props} />,
  },
  get heads() {
    return ['l_title', ...ifSeveral('organization'), 'shows', 'incidents', 'l_url'];
  },
  row: (/** @type {Page} */ p) => [
    p.title ?? p.name,
    ...ifSeveral(organizationTitle(p.organization ?? 'default')),
    p.components.map((c) => c.name).join(', '),
    (p.notices ?? [])
      .filter((n) => !n.ended_at)
      .map((n) => n.title)
      .join(', ') || '–',
    <a key="url" class="sp-link" href={p.url}>
      <bdi>{p.url}</bdi>
    </a>,
  ],
  actions: (p) => (
    <>
      <Button href={where({ page: p.name })}>{t('sp_manage')}</Button>
      {!p.private && <Button href={where({ badges: p.name })}>{t('sp_badges')}</Button>}
    </>
  ),
  beside: (value) => <Preview value={value} />,
};

export function StatusPages() {
  const name = place.value.searchParams.get('page');
  const badges = place.value.searchParams.get('badges');
  if (badges) return <Badges key={badges} name={badges} />;
  const fresh = { organization: ownOrganization.value };
  // A stored page shows its title apart from its name, because an empty title means that of the organization.
  const named = place.value.searchParams.has('new') ? NAMING : undefined;
  // The name is a part of the page's URL, and cannot be changed.
  const omit = named ? ['incidents'] : ['incidents', 'name'];
  return name ? <Manage key={name} name={name} /> : <ObjectPage kind={{ ...KIND, fresh, named, omit }} />;
}
