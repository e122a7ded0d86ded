// SPDX-License-Identifier: MIT
import { t } from './i18n.js';
/** @import { Agreement as Findings } from './types' */

/** The coordinator's sentences about the values of expect.same. @param {{ of?: Findings }} props */
export const Agreement = ({ of }) =>
  of ? (
    <section aria-labelledby="agreement">
      <h2 id="agreement">{t('agreement')}</h2>
      {of.findings.map((f) => (
        <p key={f.words}>
          <bdi>{f.display ?? f.words}</bdi>
        </p>
      ))}
    </section>
  ) : null;
