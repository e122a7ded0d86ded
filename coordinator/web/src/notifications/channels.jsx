// SPDX-License-Identifier: MIT
// All channels with their state, and the notifications that could not be delivered.
import { recipientWords as wordsForRecipient } from '../alert/recipients.jsx';
import { useLive } from '../answer.js';
import { get, may, send } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { valueWords } from '../forms/controls.jsx';
import { moment, number, t } from '../i18n.js';
import { shortName } from '../organizations.js';
import { seesAll } from '../pages.js';
import { Do, Part, Table } from '../ui/parts.jsx';
import { place } from '../place.js';
import { now } from '../store.js';
import { Empty } from '../ui/empty.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { ChannelEditor } from './channel_editor.jsx';
import { storeWithSecrets } from './channel_secrets.js';
import { testStored } from './channel_trial.jsx';
import { SENDERS, recipientWords } from './contacts.js';
import { Actions, Create, OrganizationChoice, WithReceivers, editedList } from './receivers.jsx';
import { SenderEditor } from './sender_editor.jsx';
import { Senders } from './senders.jsx';
/** @import { ChannelState, DeadLetter, Receivers } from './types' */

/** The person whose address the channel NAME, such as yuki.email, stands for. @param {Receivers} r @param {string} name */
const personOf = (r, name) => (r.channels.some((c) => c.name === name) ? undefined : name.replace(/\.\w+$/, ''));

/** @param {{ all: Receivers[], reload: () => Promise<void> }} props */
function States({ all, reload }) {
  const { value, error } = useLive(() => get('/channels'), [all]);
  const unused = useLive(async () => {
    const routed = all.filter((r) => r.routes.some((route) => !route.silent));
    const lists = await Promise.all(routed.map((r) => get(`/receivers/${encodeURIComponent(r.organization)}/status`)));
    return lists.flatMap((status, i) => status.unused.map((name) => `${routed[i].organization}/${name}`));
  }, [all]).value;
  /** @param {ChannelState} c */
  const row = (c) => {
    const [organization, name] = c.name.split('/'),
      receivers = name ? all.find((r) => r.organization === organization) : undefined;
    const person = receivers && c.type && personOf(receivers, name);
    const tester = may('editor') && c.type && <Do text={t('test')} act={() => testStored(c.name)} />;
    return [
      receivers ? shortName(`${organization}/${recipientWords(receivers, name)}`) : (c.title ?? shortName(c.name)),
      <>
        {c.type ? valueWords(c.type) : t('not_configured')}
        {c.recipients && <small class="recipients">{c.recipients.join(', ')}</small>}
      </>,
      <>
        {c.problem && (
          <bdi class="t-down">
            {t(c.stopped ? 'channel_stopped' : 'channel_failing', { at: moment(c.since ?? now.value, now.value), why: c.problem })}{' '}
          </bdi>
        )}
        {c.warning && <bdi class="t-degraded">{t('channel_blocked', { why: c.warning })} </bdi>}
        {unused?.includes(`${organization}/${person || name}`) ? (
          <a href={`/notifications?org=${encodeURIComponent(organization)}`}>{t('channel_unrouted')}</a>
        ) : (
          !c.problem && !c.warning && t('channel_ok')
        )}
      </>,
      number(c.pending),
      receivers && c.type && !person ? (
        <Actions {...{ receivers, name, reload }} list="channels" save={storeWithSecrets}>
          {tester}
        </Actions>
      ) : (
        <span class="row-actions">
          {tester}
          {!name && c.type && <small>{t('channel_in_file')}</small>}
          {person && <small>{t('channel_of_person', { name: recipientWords(receivers, person) })}</small>}
        </span>
      ),
    ];
  };
  return (
    <>
      <Problem error={error} />
      {value?.items.length === 0 && <Empty text={t(seesAll() ? 'channel_none' : 'none_of_yours')} />}
      {value && value.items.length > 0 && (
        <Table items={value.items} heads={['channel', 'kind', 'state', 'waiting']} id={(c) => c.name} row={row} />
      )}
    </>
  );
}

const DeadLetters = () => (
  <Part
    name="dead"
    path="/deadletters?limit=50"
    heads={['channel_dead_to', 'channel_dead_about', 'at_time', 'why']}
    id={(/** @type {DeadLetter} */ d) => d.channel + d.key}
    row={(d, again) => [
      wordsForRecipient([d]),
      d.case ? (
        <span key="about">
          <bdi>{d.monitor}</bdi>{' '}
          <a class="case" href={`/alerts/${d.case}`}>
            {d.case}
          </a>
        </span>
      ) : (
        '–'
      ),
      moment(d.created_at, now.value),
      d.last_error ?? '–',
      may('editor') && (
        <span class="row-actions">
          <Do text={t('send_again')} act={() => send('POST', `/deadletters/send?key=${encodeURIComponent(d.key)}`).then(again)} />
          <Do
            text={t('channel_retry_all')}
            act={() => send('POST', `/deadletters/send?channel=${encodeURIComponent(d.channel)}`).then(again)}
          />
          <Do sure text={t('remove')} act={() => send('DELETE', `/deadletters?key=${encodeURIComponent(d.key)}`).then(again)} />
        </span>
      ),
    ]}
  />
);

export function Channels() {
  const list = editedList(),
    name = place.value.searchParams.get('edit') ?? '';
  return (
    <WithReceivers>
      {(receivers, reload, all) => {
        if (list === 'senders' && Object.hasOwn(SENDERS, name)) return <SenderEditor key={name} {...{ receivers, reload, name }} />;
        if (list === 'channels') return <ChannelEditor {...{ receivers, all, reload }} />;
        return (
          <>
            <PageHeader title={t('s_channels')}>
              <Create primary list="channels" text={t('channel_new')} />
            </PageHeader>
            <States {...{ all, reload }} />
            <OrganizationChoice {...{ receivers, all }} />
            <Senders {...{ receivers, reload }} />
            {seesAll() && <DeadLetters />}
          </>
        );
      }}
    </WithReceivers>
  );
}
