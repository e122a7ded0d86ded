// SPDX-License-Identifier: MIT
// The ways to the target, side by side: from one or two probes that fail, and from one that does not.
import { t } from '../i18n.js';
import { title } from '../marks.jsx';
import { Panel } from '../ui/panel.jsx';
/** @import { Path, Paths as Both } from '../types' */

/** @type {Record<string, string>} */
const FINDINGS = {
  reached: 'path_reached',
  common: 'path_common',
  apart: 'path_apart',
  silent: 'path_silent',
  unclear: 'path_unclear',
};

/** What there is to say of both in a sentence. @param {Both} p */
function finding(p) {
  return t(FINDINGS[p.finding] ?? 'path_unclear', { router: p.last_common ?? '', a: p.failing?.probe ?? '–', b: p.passing?.probe ?? '–' });
}

/** Whether nothing responded after the last hop. @param {Path} path */
const endsInSilence = (path) => !path.reached && !path.error && (path.outcome ?? 'silent') === 'silent';

/** @param {{ path: Path, i: number, common: string | null }} props */
function Hop({ path, i, common }) {
  const hop = path.hops[i],
    last = path.hops.length === i + 1 && path.reached;
  if (!hop) return <td class="t-down">{endsInSilence(path) && path.hops.length === i && t('no_reply')}</td>;
  return (
    <td class="mono">
      {hop.address === common && common ? <strong>{hop.address}</strong> : (hop.address ?? '*')}
      <small>{[hop.rtt_us !== null && `${(hop.rtt_us / 1000).toFixed(1)} ms`, last && t('target')].filter(Boolean).join(' · ')}</small>
    </td>
  );
}

/** @param {{ path: Path, says: string }} props */
const Head = ({ path, says }) => (
  <th scope="col">
    {title(path.region)}
    <small>
      {path.probe} · {t(says)}
    </small>
    <small>{[path.port ? `TCP ${path.port}` : 'ICMP', path.address].filter(Boolean).join(' · ')}</small>
  </th>
);

/** The words about traces by TCP come from the API, in the page's language. @param {{ paths: Both }} props */
export function Paths({ paths }) {
  const all = [paths.failing, paths.also_failing, paths.passing].filter((path) => !!path),
    n = Math.max(0, ...all.map((path) => path.hops.length + (endsInSilence(path) ? 1 : 0)));
  return (
    <Panel id="paths" title={t('paths')}>
      {paths.stop && (
        <p>
          <b>{t('path_stop')}</b> <bdi>{paths.stop}</bdi>
        </p>
      )}
      {(!paths.stop || ['common', 'apart'].includes(paths.finding)) && (
        <p>
          <bdi>{finding(paths)}</bdi>
        </p>
      )}
      <table class="paths">
        <thead>
          <tr>
            <th scope="col">{t('hop')}</th>
            {all.map((path) => (
              <Head key={path.probe} path={path} says={path === paths.passing ? 'up' : 'down'} />
            ))}
          </tr>
        </thead>
        <tbody>
          {Array.from({ length: n }, (_, i) => (
            <tr key={i}>
              <th scope="row">{i + 1}</th>
              {all.map((path) => (
                <Hop key={path.probe} path={path} i={i} common={paths.last_common} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Panel>
  );
}
