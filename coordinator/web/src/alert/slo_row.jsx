// SPDX-License-Identifier: MIT
// The alert of an SLO under Needs attention. It has no monitor, and is open while all monitors may be up.
import { lang, t } from '../i18n.js';
import { Age, Mark } from '../marks.jsx';
import { isNamed } from '../organizations.js';
/** @import { AlertHead } from '../types' */

/** @param {{ a: AlertHead }} props */
export function SloRow({ a }) {
  const sign = a.severity === 'critical' ? 'down' : 'degraded';
  return (
    <tr class="slo">
      <td class="c-state">
        <span class={`state t-${sign}`}>
          <Mark state={sign} />
          {t(a.severity)}
        </span>
      </td>
      <th scope="row">
        <a href={`/alerts/${a.case}`}>
          <bdi>{a.objective}</bdi>
        </a>
        <small>
          <bdi>{isNamed(a.organization) && `${a.organization} · `}</bdi>SLO
        </small>
      </th>
      <td class="c-votes" />
      <td class="c-why">
        <bdi>{(lang.value === 'ja' && a.ja) || a.text}</bdi>
      </td>
      <td class="c-for num">
        <Age at={a.opened_at} />
      </td>
      <td class="c-case">
        <a class="case" href={`/alerts/${a.case}`}>
          {a.case}
        </a>
        <small>
          <bdi>{a.acknowledged_by ?? t(a.state === 'open' ? 'unowned' : a.state)}</bdi>
        </small>
      </td>
    </tr>
  );
}
