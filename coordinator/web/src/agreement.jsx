// SPDX-License-Identifier: MIT
import { t } from './i18n.js';
/** @import { Agreement as Findings } from './types' */

/** The coordinator's sentences about the values of expect.same. @param {{ of?: Findings }} props */
export const Agreement = ({ of }) =>
  of ? (
    <section aria-labelledby="agreement">
      <h2 id="agreement">{t('agreement')}</h2>
      <ul class="plain">
        {of.findings.map((f) => (
          <li key={f.words}>
            <bdi>{f.words}</bdi>
          </li>
        ))}
      </ul>
    </section>
  ) : null;
