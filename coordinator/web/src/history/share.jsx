// SPDX-License-Identifier: MIT
// Links that show a graph without a login: creating, listing and revoking them, and the page that they lead to.
import { useState } from 'preact/hooks';
import { useAnswer, useLive } from '../answer.js';
import { get, may, present, send } from '../api.js';
import { Form, Problem, useRefusal } from '../forms/form.jsx';
import { milliseconds } from '../history.js';
import { duration, t } from '../i18n.js';
import { Do, Table } from '../ui/parts.jsx';
import { Button } from '../ui/button.jsx';
import { Field } from '../ui/field.jsx';
import { Chart, RENEW_MS, minute } from './chart.jsx';
import { Copy } from '../ui/copy.jsx';
import { DAY_MS, changeUrl, instant, query, viewOfUrl } from './view.js';
/** @import { PartialMonitor as Monitor } from '../types' */
/** @import { SharedGraph } from './types' */

/** @param {{ last?: string, from?: string, to?: string }} g */
const periodText = (g) =>
  g.last ? t('share_last', { time: duration(milliseconds(g.last, 0)) }) : `${minute(g.from ?? 0)} – ${minute(g.to ?? 0)}`;

/** The links of one MONITOR, or of all. They are read again when VERSION changes. @param {{ monitor?: string, version?: string }} props */
function Links({ monitor, version }) {
  const [revoked, count] = useState(0);
  const { value, error } = useLive(() => get('/shared-graphs'), [version, revoked]);
  /** @type {SharedGraph[]} */
  const items = (value?.items ?? []).filter((/** @type {SharedGraph} */ g) => !monitor || g.monitor === monitor);
  /** @param {SharedGraph} g */
  const revoke = (g) => send('DELETE', `/shared-graphs/${g.id}`).then(() => count((n) => n + 1));
  /** @param {SharedGraph} g */
  const row = (g) => [
    monitor ? g.title : <a href={`/monitors/${g.monitor}`}>{g.title}</a>,
    periodText(g),
    g.expires_at ? minute(g.expires_at) : t('share_never'),
    g.by ?? '–',
    ...(may('editor') ? [<Do key="revoke" text={t('share_revoke')} sure act={() => revoke(g)} />] : []),
  ];
  return (
    <>
      <Problem error={error} />
      {value && items.length === 0 && !monitor && <p class="quiet">{t('share_none')}</p>}
      {items.length > 0 && (
        <Table items={items} heads={['share_title', 'share_period', 'share_expires', 'share_by']} id={(g) => g.id} row={row} />
      )}
    </>
  );
}

/** @param {{ m: Monitor, period: { last: string } | { from: string, to: string } }} props */
export function Share({ m, period }) {
  const [title, write] = useState(m.name),
    [days, choose] = useState('30'),
    [url, show] = useState(''),
    refusal = useRefusal();
  const create = () => {
    const { region, phase, percentile } = viewOfUrl(),
      view = query({ region, phase, percentile });
    const expires_at = days ? instant(present() + Number(days) * DAY_MS) : undefined;
    return send('POST', '/shared-graphs', { monitor: m.id, title, expires_at, ...period }).then((made) =>
      show(made.url + (view && `?${view}`)),
    );
  };
  const lives = ['1', '7', '30', '365', ''].map((n) => ({
    value: n,
    text: n ? t('share_after', { time: duration(Number(n) * DAY_MS) }) : t('share_never'),
  }));
  return (
    <div class="share">
      <p>{t('share_explained', { period: periodText(period) })}</p>
      <Form kind="brief" refusal={refusal} submit={create}>
        <Field label={t('share_title')} required value={title} write={write} error={refusal.say('title')} />
        <Field label={t('share_expires')} options={lives} value={days} write={choose} error={refusal.say('expires_at')} />
        <Button primary type="submit">
          {t('share_create')}
        </Button>
      </Form>
      {url && (
        <>
          <p role="status">{t('share_once')}</p>
          <Copy text={url} />
        </>
      )}
      <Links monitor={m.id} version={url} />
    </div>
  );
}

export const SharedGraphs = () => (
  <>
    <h1>{t('share_all')}</h1>
    <Links />
  </>
);

/** What a visitor with the link sees. @param {{ secret: string }} props */
export function SharedPage({ secret }) {
  const view = viewOfUrl(),
    { from, to, region } = view;
  const load = () => get(`/shared/${encodeURIComponent(secret)}?${query({ from, to, region })}`);
  const { value, error } = useAnswer(load, [from, to, region], RENEW_MS);
  return (
    <>
      <h1>
        <bdi>{value?.title ?? t(error ? 'share_unavailable' : 'loading')}</bdi>
      </h1>
      <Problem error={error} />
      {value && (
        <>
          <p class="lead">{t('share_lead', { period: periodText(value) })}</p>
          <Chart graph={value} view={view} change={changeUrl} />
        </>
      )}
    </>
  );
}
