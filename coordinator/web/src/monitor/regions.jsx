// SPDX-License-Identifier: MIT
// One row for each region: response time above, verdicts below, all on one axis of time that can be looked back on.
import { Problem } from '../forms/form.jsx';
import { hasTime, milliseconds, responseMs } from '../history.js';
import { clock, duration, t } from '../i18n.js';
import { Opinion, bar, colour, sawWords, says, title } from '../marks.jsx';
import { go, place, where } from '../place.js';
import { now, probeName } from '../store.js';
import { Badge } from '../ui/badge.jsx';
import { Loading } from '../ui/loading.jsx';
import { Panel } from '../ui/panel.jsx';
import { TURNS, turnsByRegion } from './turns.js';
/** @import { Explanation, Monitor, Result, Vote } from '../types' */

const WIDTH = 540;
const PITCH = WIDTH / TURNS;
const CURVE = 26; // height of the response times
const BAR = 16;
const HEIGHT = CURVE + BAR + 5;
/** A worse result is taller, so that the strip can be read without colours. @type {Record<string, number>} */
const HEIGHTS = { up: 10, warning: 13, down: BAR };

/** The bars of each state as one path. @param {(Result | undefined)[]} turns */
function bars(turns) {
  /** @type {Record<string, string>} */
  const out = {};
  for (let i = 0; i < Math.min(TURNS, turns.length); i++) {
    const state = turns[i]?.verdict ?? 'absent',
      name = colour(state);
    const x = WIDTH - (i + 1) * PITCH + 1,
      height = HEIGHTS[state];
    out[name] =
      (out[name] ?? '') + (height ? `M${x} ${HEIGHT}h${PITCH - 2}v${-height}h${2 - PITCH}z` : bar(state, x, CURVE + 5, PITCH - 2, BAR));
  }
  return Object.entries(out);
}

/** The line of response times, with gaps where there was no response. @param {(Result | undefined)[]} turns @param {(ms: number) => string} y */
function curve(turns, y) {
  let path = '',
    pen = 'M';
  for (let i = TURNS - 1; i >= 0; i--) {
    const r = turns[i];
    if (hasTime(r)) path += `${pen}${(WIDTH - (i + 0.5) * PITCH).toFixed(1)} ${y(responseMs(r) ?? 0)}`;
    pen = hasTime(r) ? 'L' : 'M';
  }
  return path;
}

/** @param {{ turns: (Result | undefined)[], top: number, warn: number, back: number }} props */
function Strip({ turns, top, warn, back }) {
  /** @param {number} ms */
  const y = (ms) => (CURVE - 1 - Math.min(ms / top, 1) * (CURVE - 3)).toFixed(1);
  return (
    <svg class="strip" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      <path class="base" d={`M0 ${CURVE + 0.5}H${WIDTH}`} />
      {warn < top && <path class="warn" d={`M0 ${y(warn)}H${WIDTH}`} />}
      {back > 0 && <rect class="cursor" x={WIDTH - (back + 1) * PITCH} y="0" width={PITCH} height={HEIGHT} />}
      <path class="line" d={curve(turns, y)} />
      {bars(turns).map(([name, d]) => (
        <path key={name} class={`s-${name}`} d={d} fill-rule="evenodd" />
      ))}
    </svg>
  );
}

/** The highest response time that the axis has room for; single outliers are cut. @param {(Result | undefined)[]} all */
function scaleOf(all) {
  const known = all
    .filter(hasTime)
    .map((r) => responseMs(r) ?? 0)
    .sort((a, b) => a - b);
  return Math.max(50, (known[Math.floor(known.length * 0.97)] ?? 100) * 1.25);
}

/** The probe responds, but cannot run the check. @param {Vote} v */
export const refuses = (v) => v.fate === 'excluded' && v.verdict === 'none';

/** What the region saw at the chosen time, or says now. @param {{ r: Result | undefined, vote: Vote | undefined }} props */
function Said({ r, vote }) {
  const verdict = vote ? says(vote) : (r?.verdict ?? 'absent'),
    seen = verdict === 'absent' ? undefined : (vote ?? r),
    ms = responseMs(seen);
  const silence = vote?.at ? t('silent', { time: duration(now.value - Date.parse(vote.at)) }) : t('no_vote');
  const excluded = vote?.fate === 'excluded' && (refuses(vote) ? (vote.detail ?? vote.why) : t('vote_excluded', { why: vote.why ?? '–' }));
  return (
    <>
      <td>
        <Badge state={verdict} />
      </td>
      <td class="num">{ms === undefined ? '–' : t('ms', { n: ms })}</td>
      <td class="c-saw">
        <bdi>{excluded || ((seen && sawWords(seen)) ?? silence)}</bdi>
        <Opinion vote={vote} />
      </td>
    </>
  );
}

/** @param {{ interval: number, top: number }} props */
const Head = ({ interval, top }) => (
  <thead>
    <tr>
      <th>{t('region')}</th>
      <th class="strip-head">
        <span>{duration(TURNS * interval)}</span>
        <span>{t('scale', { n: Math.round(top) })}</span>
        <span>{t('now')}</span>
      </th>
      <th>{t('state')}</th>
      <th class="num">{t('response')}</th>
      <th>{t('result')}</th>
    </tr>
  </thead>
);

/** @param {{ m: Monitor, recent: { items: Result[], at: number } | null, error: string, explained: Explanation }} props AT: when the results were read */
export function Regions({ m, recent, error, explained }) {
  const back = Math.min(TURNS - 1, Math.max(0, Math.trunc(Number(place.value.searchParams.get('back')) || 0)));
  const setBack = (/** @type {number} */ turns) => go(where({ back: turns ? String(turns) : '' }), true);
  const interval = milliseconds(m.interval, 60000);
  const rows = recent
    ? turnsByRegion(recent.items, { interval, timeout: milliseconds(m.timeout, 10000), now: recent.at, revision: m.revision })
    : [];
  const top = scaleOf(rows.flatMap((row) => row.turns)),
    warn = milliseconds(m.expect?.response_time?.warning ?? m.expect?.rtt?.warning, Infinity);
  const at = clock(now.value - back * interval);
  if (rows.length === 0)
    return (
      <Panel id="regions" title={t('by_region')}>
        <Problem error={error} />
        {recent ? <p class="quiet">{t('monitor_no_results')}</p> : !error && <Loading />}
      </Panel>
    );
  return (
    <Panel id="regions" title={t('by_region')} actions={back > 0 && <span class="quiet">{t('at', { at })}</span>}>
      <Problem error={error} />
      <table class="regions">
        <Head interval={interval} top={top} />
        <tbody>
          {rows.map(({ region, turns }) => {
            const vote = back ? undefined : explained.votes.find((v) => v.region === region);
            return (
              <tr key={region}>
                <th scope="row">
                  {title(region)}
                  <small>{probeName(turns[back]?.probe ?? vote?.probe)}</small>
                </th>
                <td class="c-strip">
                  <Strip turns={turns} top={top} warn={warn} back={back} />
                </td>
                <Said r={turns[back]} vote={vote} />
              </tr>
            );
          })}
        </tbody>
      </table>
      <label class="back">
        <span>{t('back')}</span>
        <input
          type="range"
          min={1 - TURNS}
          max="0"
          value={-back}
          aria-valuetext={back ? at : t('now')}
          onInput={(e) => setBack(-Number(e.currentTarget.value))}
        />
      </label>
    </Panel>
  );
}
