// SPDX-License-Identifier: MIT
// The one list of people: who they are, their role if they can log in, and how they are reached.
import { Users } from 'lucide';
import { useState } from 'preact/hooks';
import { FIRST_KEY, may, send, session } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { REDACTED } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { testStored } from '../notifications/channel_trial.jsx';
import { WAY_WORDS, recipientWords, waysOf } from '../notifications/contacts.js';
import { editAddress, remove, useStatus } from '../notifications/receivers.jsx';
import { organizations } from '../organizations.js';
import { Do, Table } from '../ui/parts.jsx';
import { where } from '../place.js';
import { Badge } from '../ui/badge.jsx';
import { Empty } from '../ui/empty.jsx';
import { Loading } from '../ui/loading.jsx';
import { Menu } from '../ui/menu.jsx';
import { confirm, toast } from '../ui/messages.js';
import { InviteDialog, firstAccess } from './invitations.jsx';
import { accessWords, when } from './list.jsx';
import { ROLES, roleWords } from './roles.js';
/** @import { Props } from '../notifications/receivers.jsx' */
/** @import { Contact, Receivers } from '../notifications/types' */
/** @import { Key } from '../types' */
/** @import { Access } from './list.jsx' */
/** @import { Invitation } from './types' */

/** @typedef {{ id: string, title: string, contact?: Contact, key?: Key, invitation?: Invitation }} Row */

/** Whether LOGIN is listed under ORGANIZATION. One that fits no existing organization is listed everywhere. @param {Key | Invitation} login @param {string} organization */
function belongsTo(login, organization) {
  if (login.person) return login.person.startsWith(`${organization}/`);
  const own = [('organization' in login && login.organization) || login.organizations || []]
    .flat()
    .filter((name) => organizations.value.has(name));
  return own.length === 0 || own.includes(organization);
}

/** A contact shares its row with its first login. @param {Receivers} r @param {Access} access @returns {Row[]} */
function rowsOf(r, { keys, invitations }) {
  /** @type {Row[]} */
  const rows = r.people.map((contact) => ({ id: `${r.organization}/${contact.name}`, title: contact.title ?? contact.name, contact }));
  /** @param {Key | Invitation} login @param {Partial<Row>} member */
  const add = (login, member) => {
    const row = rows.find((x) => x.id === login.person && !x.key && !x.invitation);
    if (row) Object.assign(row, member);
    else if (belongsTo(login, r.organization)) rows.push({ id: login.id, title: login.name, ...member });
  };
  for (const key of keys) if (key.holder === 'person') add(key, { key });
  for (const invitation of invitations) if (!invitation.wall) add(invitation, { invitation });
  return rows.sort((a, b) => a.title.localeCompare(b.title));
}

/** What stops working if KEY is removed or loses rights. @param {Key | undefined} key */
export const lossWords = (key) => (key?.name === FIRST_KEY ? t('keys_first_warning') : undefined);

/** Nobody changes their own role here, which could lock them out. @param {{ of: Key, refresh: () => void }} props */
export function RoleMenu({ of: key, refresh }) {
  if (key.id === session.value?.key || key.group) return <span>{roleWords(key.role)}</span>;
  /** @param {import('../types').Role} role */
  const change = async (role) => {
    const text = !['admin', 'operator'].includes(role) && lossWords(key);
    if (text && !(await confirm({ title: t('change_also'), action: t('change_anyway'), text }))) return;
    await send('PUT', `/keys/${key.id}/role`, { role });
    toast(t('role_changed', { name: key.name, role: roleWords(role) }));
    refresh();
  };
  return (
    <Menu
      label={t('role_of', { name: key.name, role: roleWords(key.role) })}
      items={ROLES.map((role) => ({ text: roleWords(role), disabled: role === key.role, onSelect: () => change(role) }))}
    >
      {roleWords(key.role)}
    </Menu>
  );
}

/** @param {{ row: Row, refresh: () => void }} props */
function Login({ row: { key, invitation }, refresh }) {
  const login = key ?? invitation;
  if (!login) return <span class="quiet">{t('role_none')}</span>;
  return (
    <span class="cluster">
      {key ? <RoleMenu of={key} refresh={refresh} /> : roleWords(login.role)}
      {invitation && <Badge>{t('invite_open', { at: when(invitation.until) })}</Badge>}
      <small>{accessWords(login)}</small>
    </span>
  );
}

/** @param {{ receivers: Receivers, contact: Contact, isUnused?: boolean }} props */
const Ways = ({ receivers, contact, isUnused }) => (
  <div class="ways">
    {waysOf(contact).map((way) => (
      <div key={way} class="cluster">
        <span>
          <small>{t(WAY_WORDS[way])}</small> {contact[way] !== REDACTED && <bdi>{contact[way]}</bdi>}
        </span>
        {may('editor') && <Do text={t('test')} act={() => testStored(`${receivers.organization}/${contact.name}.${way}`)} />}
      </div>
    ))}
    {contact.channels?.map((name) => (
      <div key={name}>
        <small>{t('channel')}</small> <bdi>{recipientWords(receivers, name)}</bdi>
      </div>
    ))}
    {isUnused && <Badge tone="degraded">{t('channel_unrouted')}</Badge>}
  </div>
);

/** Asks, and ends a login or an invitation. @param {{ key?: Key, invitation?: Invitation }} row @param {() => void} refresh */
async function revoke({ key, invitation }, refresh) {
  if (
    !(await confirm({
      title: t(key ? 'login_revoke' : 'invite_revoke'),
      subject: (key ?? invitation)?.name,
      text: lossWords(key),
      danger: true,
    }))
  )
    return;
  await (key ? send('DELETE', `/keys/${key.id}`) : send('DELETE', `/invitations/${invitation?.id}`));
  refresh();
}

/** @param {Props & { access: Access }} props */
export function Team({ receivers, reload, access }) {
  const [invited, setInvited] = useState(/** @type {Contact | null} */ (null)),
    unused = useStatus(receivers).value?.unused,
    { refresh } = access;
  /** @param {Row} row */
  const menu = ({ title, contact, key, invitation }) => (
    <Menu
      label={t('route_actions', { name: title })}
      items={[
        contact
          ? { text: t('edit'), href: editAddress(receivers, 'people', contact.name) }
          : { text: t('contact_add_ways'), href: where({ list: 'people', title }) },
        contact && may('admin') && !key && !invitation && { text: t('invite_person'), onSelect: () => setInvited(contact) },
        invitation && { text: t('invite_revoke'), danger: true, onSelect: () => revoke({ invitation }, refresh) },
        key && key.id !== session.value?.key && { text: t('login_revoke'), danger: true, onSelect: () => revoke({ key }, refresh) },
        contact && {
          text: t(key || invitation ? 'contact_remove_ways' : 'remove'),
          danger: true,
          onSelect: () => remove({ receivers, reload, list: 'people', name: contact.name }),
        },
      ]}
    />
  );
  /** @param {Row} row */
  const cells = (row) => [
    row.title,
    ...(may('admin') ? [<Login key="login" {...{ row, refresh }} />] : []),
    row.contact ? (
      <Ways receivers={receivers} contact={row.contact} isUnused={unused?.includes(row.contact.name)} />
    ) : (
      <span class="quiet">{t('contact_no_ways')}</span>
    ),
    ...(may('editor') ? [menu(row)] : []),
  ];
  const rows = rowsOf(receivers, access);
  const close = () => {
    setInvited(null);
    refresh();
  };
  return (
    <div class="team">
      <Problem error={access.error} />
      {rows.length === 0 ? (
        access.isLoading ? (
          <Loading />
        ) : (
          !access.error && <Empty icon={Users} text={t('contact_none')} />
        )
      ) : (
        <Table items={rows} heads={['f_name', ...(may('admin') ? ['role'] : []), 'contact_ways']} id={(row) => row.id} row={cells} />
      )}
      {invited && (
        <InviteDialog
          first={{ name: invited.title ?? invited.name, owner: invited.name, ...firstAccess(receivers.organization) }}
          close={close}
        />
      )}
    </div>
  );
}
