// SPDX-License-Identifier: MIT
// Checks the monitor in the editor without saving it. A check never changes the form: what it finds is only offered.
import { Radar } from 'lucide';
import { useRef, useState } from 'preact/hooks';
import { send } from '../api.js';
import { same } from '../draft/merge.js';
import { PATIENCE_MS, Seen } from '../forms/form.jsx';
import { lang, t } from '../i18n.js';
import { RedirectNotice } from '../monitor/redirect_notice.jsx';
import { isNamed, textOf } from '../targets.js';
import { Callout } from '../ui/callout.jsx';
import { Empty } from '../ui/empty.jsx';
import { Loading } from '../ui/loading.jsx';
import { Panel } from '../ui/panel.jsx';
import { keywordOf, valueAt } from './options.js';
/** @import { EditedMonitor, Trial } from '../types' */

/** @typedef {{ keyword?: string, addresses?: number }} Offers ADDRESSES is the number that the target's name has. */
/** @typedef {Offers & { monitor: EditedMonitor, seen: Trial }} Checked */
/** @typedef {(monitor: EditedMonitor) => Promise<Trial>} Run */

/** No page contains this, so the result of a check for it has the beginning of the page. */
const NOWHERE = 'quorate looks for a text of this page';

/** A string of one response, if the next response has it too. @param {Run} run @param {EditedMonitor} monitor */
async function findKeyword(run, monitor) {
  if (monitor.type !== 'http' || monitor.expect?.body_contains) return '';
  const search = async (/** @type {string} */ text) =>
    (await run({ ...monitor, expect: { ...monitor.expect, body_contains: [text] } })).results[0];
  const keyword = keywordOf(textOf((await search(NOWHERE))?.body_excerpt ?? ''));
  return keyword && ['up', 'warning'].includes((await search(keyword))?.verdict) ? keyword : '';
}

/** @param {Run} run @param {EditedMonitor} monitor */
async function countAddresses(run, monitor) {
  const { type, target, request } = monitor;
  if (!['http', 'ping', 'tcp', 'tls', 'grpc', 'websocket'].includes(type) || !isNamed(target)) return 0;
  if (request?.addresses || request?.other_hosts || request?.proxy || request?.connect_to) return 0;
  return (await run({ ...monitor, timeout: '2s', request: { ...request, addresses: 'all' } })).results[0]?.addresses?.length ?? 0;
}

/** Runs further checks from one region, unless they would change something at the target. @param {Run} run @param {Checked} checked @returns {Promise<Offers>} */
async function findOffers(run, { monitor, seen }) {
  const working = seen.results.find((r) => r.verdict !== 'down'),
    region = (working ?? seen.results.find((r) => r.address))?.region;
  if (!region || seen.changes_target) return {};
  // Rules about several regions, and thresholds, do not fit these checks.
  const { status, follow, allow_downgrade, body_contains } = monitor.expect ?? {};
  const single = {
    ...monitor,
    regions: [region],
    quorum: undefined,
    alert: undefined,
    expect: { status, follow, allow_downgrade, body_contains },
  };
  return {
    keyword: working && (await findKeyword(run, single).catch(() => '')),
    addresses: await countAddresses(run, single).catch(() => 0),
  };
}

/** The latest check. ID is that of the stored monitor, whose hidden credentials the coordinator fills in. @param {string} [id] */
export function useTrial(id) {
  const [checked, setChecked] = useState(/** @type {Checked | null} */ (null)),
    [running, setRunning] = useState(''),
    latest = useRef(0);
  /** @type {Run} */
  const run = (monitor) =>
    id
      ? send('POST', `/monitors/${id}/trial?lang=${lang.value}`, monitor, PATIENCE_MS)
      : send('POST', `/trial?lang=${lang.value}`, monitor, PATIENCE_MS);
  /** A later call replaces this one, whose result and error are then dropped. @param {EditedMonitor} monitor */
  async function start(monitor) {
    if (running === JSON.stringify(monitor)) return;
    const turn = ++latest.current;
    setRunning(JSON.stringify(monitor));
    try {
      const result = { monitor, seen: await run(monitor) };
      if (turn !== latest.current) return;
      setChecked(result);
      const offers = await findOffers(run, result);
      if (turn === latest.current) setChecked({ ...result, ...offers });
    } catch (refused) {
      if (turn === latest.current) throw refused;
    } finally {
      if (turn === latest.current) setRunning('');
    }
  }
  return { checked, running: Boolean(running), start };
}

/** Whether a check of A is also one of B: they differ at most in options that no check depends on. @param {EditedMonitor} a @param {EditedMonitor} b */
export function isSameCheck(a, b) {
  const unused = ['name', 'external_id', 'interval', 'enabled', 'service', 'labels', 'memo', 'alert', 'parents'];
  return Object.keys({ ...a, ...b }).every((key) => unused.includes(key) || same(valueAt(a, key), valueAt(b, key)));
}

/** How many of the regions that count report VERDICT. @param {Trial} seen @param {string} verdict */
export function tally(seen, verdict) {
  const votes = seen.votes.filter((vote) => vote.counts);
  return { n: votes.filter((vote) => vote.verdict === verdict).length, of: votes.length };
}

/** CURRENT: the form still has the settings that were checked. @param {{ seen?: Trial, current: boolean, running: boolean }} props */
export function TrialResult({ seen, current, running }) {
  const up = seen && tally(seen, 'up');
  const tone =
    running || !current || !seen || !up?.of ? 'neutral' : up.n === up.of ? 'up' : tally(seen, 'down').n === up.of ? 'down' : 'degraded';
  return (
    <Panel title={t('editor_result')} class={seen || running ? 'trial' : 'trial unchecked'}>
      <div role="status">
        {(running || up) && (
          <Callout tone={tone}>{running ? t('checking') : current ? t('editor_checked', up) : t('editor_outdated')}</Callout>
        )}
        {seen && current && !running && <RedirectNotice of={seen} />}
      </div>
      {seen && <Seen seen={seen} busy={running} title={current ? undefined : t('editor_earlier')} />}
      {!seen && (running ? <Loading /> : <Empty icon={Radar} title={t('editor_unchecked')} text={t('editor_unchecked_hint')} />)}
    </Panel>
  );
}
