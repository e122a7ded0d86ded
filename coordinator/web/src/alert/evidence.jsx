// SPDX-License-Identifier: MIT
// The votes with which an alert opened, and what else the checks have recorded.
import { responseMs } from '../history.js';
import { hasOneSeat, t } from '../i18n.js';
import { Opinion, byRegion, sawWords, says, title } from '../marks.jsx';
import { FailedRequests, Redirects, Steps } from '../monitor/chains.jsx';
import { Hosts } from '../monitor/hosts.jsx';
import { Measures, measuresOf } from '../monitor/measures.jsx';
import { probeName } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Panel } from '../ui/panel.jsx';
import { Decision } from './cause.jsx';
import { Paths } from './paths.jsx';
import { isFailing } from './summary.jsx';
/** @import { Alert, Vote } from '../types' */

/** Votes that differ only in their probe and their response time are one group. @param {Vote[]} votes */
function alike(votes) {
  /** @type {Map<string, Vote[]>} */
  const groups = new Map();
  for (const v of [...votes].sort(byRegion)) {
    const key = JSON.stringify([says(v), sawWords(v) ?? v.why, v.address, v.second_opinion?.state]);
    groups.set(key, [...(groups.get(key) ?? []), v]);
  }
  return [...groups.values()];
}

/** @param {{ votes: Vote[] }} props */
function Witnesses({ votes }) {
  const [v] = votes,
    times = votes.map(responseMs).filter((ms) => ms !== undefined),
    range = [...new Set([Math.min(...times), Math.max(...times)])].join('–');
  const probes = votes.map((x) => probeName(x.probe)).filter(Boolean);
  return (
    <tr>
      <th scope="row">
        {votes.map((x) => title(x.region)).join(', ')}
        <small>{probes.join(', ')}</small>
      </th>
      <td>
        <Badge state={says(v)} />
      </td>
      <td>
        <bdi>{sawWords(v) ?? v.why}</bdi>
        <small class="mono">{[v.address, times.length > 0 && `${range} ms`].filter(Boolean).join(' · ')}</small>
        <Opinion vote={v} />
      </td>
    </tr>
  );
}

/** @param {{ a: Alert }} props */
export function Evidence({ a }) {
  const votes = (a.opening ?? a).votes ?? [],
    seen = a.observed;
  if (votes.length === 0) return null; // nobody votes on a probe or an SLO
  if (a.kind === 'flapping' && !votes.some(isFailing)) return null; // a recovery has opened it
  return (
    <>
      <Hosts seen={[{ region: null, addresses: seen?.addresses }]} />
      <Panel id="votes" title={t('evidence')}>
        <table class="evidence">
          <tbody>
            {alike(votes).map((group) => (
              <Witnesses key={group[0].probe} votes={group} />
            ))}
          </tbody>
        </table>
        {a.picture && (
          <a class="picture" href={`/api/v1/alerts/${a.id}/picture`} target="_blank" rel="noopener">
            <img src={`/api/v1/alerts/${a.id}/picture`} alt="" />
            {t('picture')} · {title(a.picture.region)}
          </a>
        )}
        {!hasOneSeat.value && <Decision id={a.case} />}
      </Panel>
      {a.paths && <Paths paths={a.paths} />}
      {seen && measuresOf(seen).length > 0 && <Measures seen={[seen]} />}
      {seen?.failed_requests && <FailedRequests seen={seen} />}
      {seen?.journey && <Steps steps={seen.journey} failed={a.kind === 'down' || a.kind === 'regional'} />}
      {seen?.hops && seen.hops.length > 1 && <Redirects hops={seen.hops} />}
    </>
  );
}
