// SPDX-License-Identifier: MIT
// The people whom routes and rotas can name, and the senders through which they are reached.
import { may } from '../api.js';
import { REDACTED } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { Do, Table } from '../parts.jsx';
import { place, where } from '../place.js';
import { storeWithSecrets } from './channel_secrets.js';
import { testStored } from './channel_trial.jsx';
import { SENDERS, WAYS, WAY_WORDS, canSend, senderOf, waysOf } from './contacts.js';
import { Actions, Create, ItemEditor, OrganizationChoice, WithReceivers, editedList } from './receivers.jsx';
import { SenderEditor } from './sender_editor.jsx';
/** @import { Contact, Receivers } from './types' */

/** @typedef {{ receivers: Receivers, reload: () => Promise<void> }} Props */

/** @param {Receivers} r @param {string} name */
const senderAddress = (r, name) => where({ org: r.organization, list: 'senders', edit: name });

/** Only the ways that can be used are offered. @param {Props} props */
function PersonEditor({ receivers, reload }) {
  const omit = [...WAYS.filter((way) => !canSend(receivers, way)), ...(receivers.channels.length ? [] : ['channels'])];
  const missing = Object.keys(SENDERS).filter((name) => SENDERS[name].ways.some((way) => omit.includes(way)));
  const beside = () =>
    missing.length > 0 && (
      <section class="beside" aria-labelledby="ways">
        <h2 id="ways">{t('contact_more_ways')}</h2>
        {missing.map((name) => (
          <p key={name}>
            <a href={senderAddress(receivers, name)}>{t(senderOf(receivers, name) ? 'sender_calls_missing' : SENDERS[name].missing)}</a>
          </p>
        ))}
      </section>
    );
  return (
    <ItemEditor
      {...{ receivers, reload, beside }}
      list="people"
      title={t('contact_title')}
      create={t('contact_new')}
      options={() => ({ first: ['title', 'name', ...WAYS, 'channels'], omit: [...omit, 'formerly'] })}
    />
  );
}

/** @param {{ person: Contact, organization: string }} props */
const Ways = ({ person, organization }) => (
  <>
    {waysOf(person).map((way) => (
      <div key={way} class="row-actions">
        <span>
          <small>{t(WAY_WORDS[way])}</small> {person[way] !== REDACTED && <bdi>{person[way]}</bdi>}
        </span>
        {may('editor') && <Do text={t('test')} act={() => testStored(`${organization}/${person.name}.${way}`)} />}
      </div>
    ))}
    {person.channels?.map((name) => (
      <div key={name}>
        <small>{t('channel')}</small> <bdi>{name}</bdi>
      </div>
    ))}
  </>
);

/** @param {Props} props */
function Senders({ receivers, reload }) {
  /** @param {string} name */
  const row = (name) => {
    const sender = senderOf(receivers, name),
      settings = [sender?.server, sender?.from].filter((x) => typeof x === 'string');
    return [
      t(SENDERS[name].title),
      sender ? settings.join(' · ') : t('sender_none'),
      sender ? (
        <Actions {...{ receivers, reload, name }} list="senders" save={storeWithSecrets} />
      ) : (
        may('editor') && <a href={senderAddress(receivers, name)}>{t('sender_set_up')}</a>
      ),
    ];
  };
  return (
    <section aria-labelledby="senders">
      <h2 id="senders">{t('sender_title')}</h2>
      <Table items={Object.keys(SENDERS)} heads={['kind', 'settings']} id={String} row={row} />
    </section>
  );
}

/** @param {Props & { all: Receivers[] }} props */
function Lists({ receivers, reload, all }) {
  const { people, senders, channels, organization } = receivers,
    reachable = senders.length + channels.length > 0;
  return (
    <>
      <div class="head">
        <h1>{t('contact_title')}</h1>
        {reachable && <Create main list="people" text={t('contact_new')} />}
      </div>
      <OrganizationChoice {...{ receivers, all }} />
      {people.length === 0 ? (
        <p class="quiet">{t(reachable ? 'contact_none' : 'contact_needs_sender')}</p>
      ) : (
        <Table
          items={people}
          heads={['f_name', 'contact_ways']}
          id={(p) => p.name}
          row={(p) => [
            p.title ?? p.name,
            <Ways key="ways" person={p} organization={organization} />,
            <Actions key="actions" {...{ receivers, reload }} list="people" name={p.name} />,
          ]}
        />
      )}
      <Senders {...{ receivers, reload }} />
    </>
  );
}

export function Contacts() {
  const list = editedList(),
    name = place.value.searchParams.get('edit') ?? '';
  return (
    <WithReceivers>
      {(receivers, reload, all) => {
        if (list === 'senders' && Object.hasOwn(SENDERS, name)) return <SenderEditor key={name} {...{ receivers, reload, name }} />;
        return list === 'people' ? <PersonEditor {...{ receivers, reload }} /> : <Lists {...{ receivers, reload, all }} />;
      }}
    </WithReceivers>
  );
}
