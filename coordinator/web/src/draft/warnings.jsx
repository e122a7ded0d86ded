// SPDX-License-Identifier: MIT
// Shows what warnings.js has collected, above every page.
import { X } from 'lucide';
import { useEffect, useRef } from 'preact/hooks';
import { inWords } from '../api.js';
import { t } from '../i18n.js';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { changeWarnings } from './warnings.js';

function dismiss() {
  changeWarnings.value = [];
}

export function ChangeWarnings() {
  const warnings = changeWarnings.value,
    seen = useRef(new WeakSet()).current;
  // The next person who logs in here may belong to another organization.
  useEffect(() => dismiss, []);
  // The Save button of a long form is far below.
  useEffect(() => {
    if (warnings.some((w) => !seen.has(w))) scrollTo(0, 0);
    for (const w of warnings) seen.add(w);
  }, [warnings]);
  return (
    <div aria-live="polite">
      {warnings.length > 0 && (
        <aside class="change-warnings" aria-label={t('saved_warnings', { n: warnings.length })}>
          <Callout tone="degraded">
            <div class="change-warnings-head">
              <b>{t('saved_warnings', { n: warnings.length })}</b>
              <Button ghost compact icon={X} label={t('saved_warnings_dismiss')} onClick={dismiss} />
            </div>
            <ul class="plain">
              {warnings.map((w, i) => (
                <li key={i}>
                  {w.subject && (
                    <b>
                      <bdi>{w.subject}</bdi>:{' '}
                    </b>
                  )}
                  <bdi>{inWords([w])}</bdi>
                </li>
              ))}
            </ul>
          </Callout>
        </aside>
      )}
    </div>
  );
}
