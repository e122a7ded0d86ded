// SPDX-License-Identifier: MIT
// The lines of an alert's summary that say what changed, and which regions do not see its outage.
import { t } from '../i18n.js';
import { title } from '../marks.jsx';
/** @import { Alert } from '../types' */

/** The words come from the API, in the page's language. SlowPhase describes the phase of a slow alert. @param {{ a: Alert }} props */
export const Changes = ({ a }) => (
  <>
    {(a.changes ?? [])
      .filter((change) => a.kind !== 'slow' || change.what !== 'phase')
      .map((change) => (
        <p key={change.words} class="summary-change">
          <b>{t('summary_changed')}</b> <bdi>{change.words}</bdi>
        </p>
      ))}
  </>
);

/** @param {{ regions: Alert['regions'] }} props */
export function OtherRegions({ regions }) {
  /** @param {string} key @param {string[]} [names] */
  const line = (key, names = []) =>
    names.length > 0 && (
      <p>
        <bdi>{t(key, { regions: names.map(title).join(', ') })}</bdi>
      </p>
    );
  return (
    <>
      {line('summary_working', regions?.working)}
      {line('summary_pending', regions?.pending)}
    </>
  );
}
