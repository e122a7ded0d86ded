// SPDX-License-Identifier: MIT
// Registers the rows of a spreadsheet: first the coordinator says what it would do with each of them, then all are saved, or none.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { send } from '../api.js';
import { Problem, about } from '../form.jsx';
import { Control } from '../forms/controls.jsx';
import { number, t } from '../i18n.js';
import { ownOrganization, severalOrganizations } from '../organizations.js';
import { go } from '../place.js';
import { withDefaults } from '../targets.js';
/** @import { Refused } from '../api.js' */
/** @import { Target } from '../targets.js' */

/** @typedef {{ kind: string }} Planned */

/** @param {{ found: Target[] }} props */
export function List({ found }) {
  const [organization, choose] = useState(/** @type {string | undefined} */ (undefined)),
    [error, fail] = useState(/** @type {Refused | null} */ (null));
  const monitors = found.map((target) => ({ ...withDefaults(target), interval: '60s', organization }));
  const { value: plan, refused } = useAnswer(
    /** @returns {Promise<{ items: Planned[] }>} */ () => send('POST', '/apply', { monitors, dry_run: true }),
    [organization],
  );
  const save = () =>
    send('POST', '/apply', { monitors }).then(() => go(organization ? `/?org=${encodeURIComponent(organization)}` : '/'), fail);
  const problem = error ?? refused,
    wrong = problem?.mistakes.find((x) => x.path.endsWith('.organization'));
  /** What is wrong with row I alone. @param {number} i */
  const mistake = (i) => !wrong && about(problem, `monitors[${i}]`);
  return (
    <section aria-labelledby="rows">
      <h2 id="rows">{t('rows', { n: number(found.length) })}</h2>
      {severalOrganizations.value && (
        <Control
          schema={{ type: 'string', 'x-refers-to': 'organization', default: ownOrganization.value }}
          label={t('organization')}
          value={organization}
          write={choose}
          error={wrong?.message}
        />
      )}
      {problem && !wrong && <Problem error={problem.mistakes.length ? t('rows_wrong') : problem.message} />}
      <table class="evidence rows">
        <tbody>
          {found.map((m, i) => (
            <tr key={`${i} ${m.name}`}>
              <th scope="row">
                <bdi>{m.name}</bdi>
              </th>
              <td class="mono">
                <bdi>{m.target}</bdi>
              </td>
              <td>
                {mistake(i) ? (
                  <span class="t-down lines">
                    <bdi>{mistake(i)}</bdi>
                  </span>
                ) : (
                  plan?.items[i] && t(`p_${plan.items[i].kind}`)
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <p>
        <button type="button" class="main" disabled={!plan || Boolean(refused)} onClick={save}>
          {t('watch_all', { n: number(found.length) })}
        </button>
      </p>
    </section>
  );
}
