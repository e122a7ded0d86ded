// SPDX-License-Identifier: MIT
// Everything around the monitors: who is told and whether that works, planned work, keys, organizations, and who has changed what.
import { may, send, session } from './api.js';
import { has, low, moment, number, t } from './i18n.js';
import { State } from './marks.jsx';
import { Do, Make, Part } from './parts.jsx';
import { now } from './store.js';
/** @import { Channel, Change, DeadLetter, Maintenance, Organization } from './types' */

const when = (/** @type {string | null | undefined} */ at) => (at ? moment(at, now.value) : '–');

/** @param {string} channel */
const tryChannel = (channel) =>
  send('POST', `/channels/${encodeURIComponent(channel)}/test`, undefined, 60000).then((r) =>
    r.delivered ? t('test_ok') : t('test_failed', { why: r.problem }),
  );

const Channels = () => (
  <Part
    name="channels"
    path="/status"
    pick={(s) => s.outbox?.channels ?? []}
    heads={['channel', 'kind', 'waiting', 'problem']}
    id={(/** @type {Channel} */ c) => c.name}
    none={
      <>
        {t('no_channel')} <code>man quorate-coordinator</code>
      </>
    }
    row={(c) => [
      c.name,
      c.type ?? t('not_configured'),
      number(c.pending),
      c.problem ? <span class="t-down">{c.problem}</span> : '–',
      may('editor') && c.type && <Do text={t('test')} act={() => tryChannel(c.name)} />,
    ]}
  />
);

/** Channels that organizations have themselves, and the routes that lead there. */
const OwnChannels = () => (
  <Part
    name="routes"
    path="/receivers"
    pick={(r) =>
      r.items.flatMap((/** @type {{ organization: string, channels: { name: string }[], routes: { name: string, to: string[] }[] }} */ o) =>
        o.channels.map((c) => ({
          name: `${o.organization}/${c.name}`,
          routes: o.routes.filter((x) => x.to.includes(c.name)).map((x) => x.name),
        })),
      )
    }
    heads={['channel', 'route']}
    id={(/** @type {{ name: string, routes: string[] }} */ c) => c.name}
    row={(c) => [c.name, c.routes.join(', ') || '–', may('editor') && <Do text={t('test')} act={() => tryChannel(c.name)} />]}
  />
);

const DeadLetters = () => (
  <Part
    name="dead"
    path="/deadletters?limit=50"
    heads={['channel', 'at_time', 'why']}
    id={(/** @type {DeadLetter} */ d) => d.key}
    row={(d, again) => [
      d.channel,
      when(d.created_at),
      d.last_error ?? '–',
      may('editor') && (
        <>
          <Do text={t('send_again')} act={() => send('POST', `/deadletters/send?key=${encodeURIComponent(d.key)}`).then(again)} />
          <Do sure text={t('remove')} act={() => send('DELETE', `/deadletters?key=${encodeURIComponent(d.key)}`).then(again)} />
        </>
      ),
    ]}
  />
);

export const Maintenances = () => (
  <Part
    name="maintenances"
    path="/maintenances"
    pick={(r) => r.items.filter((/** @type {Maintenance} */ m) => m.window)}
    heads={['quiet_why', 'from', 'until', 'monitors']}
    id={(/** @type {Maintenance} */ m) => m.id}
    row={(m, again) => [
      m.reason ?? '–',
      m.on ? t('now') : when(m.window?.from),
      when(m.window?.to),
      number(m.covers) + (m.organizations?.[1] ? ` (${m.organizations.join(', ')})` : ''),
      may('responder') && (
        <>
          {m.on && <Do text={t('end')} act={() => send('POST', `/maintenances/${m.id}/end`).then(again)} />}
          <Do sure text={t('remove')} act={() => send('DELETE', `/maintenances/${m.id}`).then(again)} />
        </>
      ),
    ]}
  />
);

export const Organizations = () => (
  <Part
    name="organizations"
    path="/organizations"
    heads={['f_name', 'monitors', 'worst']}
    id={(/** @type {Organization} */ o) => o.name}
    row={(o) => [
      o.title ? `${o.title} (${o.name})` : o.name,
      number(o.monitors ?? 0),
      o.worst ? <State state={o.worst.state} /> : '–',
      <a key="open" href={`/?org=${encodeURIComponent(o.name)}`}>
        {t('overview')}
      </a>,
    ]}
  >
    {(again) =>
      may('operator') && (
        <Make
          title={t('new_organization')}
          path="/organizations"
          again={again}
          fields={{
            name: { label: t('f_name'), hint: t('short_name'), required: true },
            title: { label: t('f_title') },
            time_zone: { label: t('f_zone'), first: Intl.DateTimeFormat().resolvedOptions().timeZone },
          }}
        />
      )
    }
  </Part>
);

/** @param {unknown} value */
const valueWords = (value) => (value === null ? '–' : typeof value === 'string' ? value : JSON.stringify(value));

/** The fields that an entry has changed. An empty path stands for a whole object, which the verb describes. @param {{ entry: Change }} props */
const Fields = ({ entry }) =>
  entry.changes
    .filter((x) => x.path)
    .map((x) => (
      <div key={x.path} class="small mono">
        <bdi>{x.path}</bdi>: <bdi>{valueWords(x.from)}</bdi> → <bdi>{valueWords(x.to)}</bdi>
      </div>
    ));

export const Changes = () => (
  <Part
    name="audit"
    path="/audit?limit=50"
    heads={['at_time', 'who', 'what']}
    id={(/** @type {Change} */ c) => c.at + c.id + c.verb}
    row={(c) => [
      when(c.at),
      <>
        <bdi>{c.by}</bdi> {c.client && <small>{c.client}</small>}
      </>,
      <>
        <bdi>{`${has(`v_${c.verb}`) ? t(`v_${c.verb}`) : c.verb}: ${has(c.what) ? low(c.what) : c.what} ${c.name ?? ''}`}</bdi>
        <Fields entry={c} />
      </>,
    ]}
  />
);

export const AllChannels = () =>
  session.value?.organizations ? (
    <OwnChannels />
  ) : (
    <>
      <Channels />
      <DeadLetters />
    </>
  );
