// SPDX-License-Identifier: MIT
// Prints a report in the viewer's language, or in the customer's. For the latter, the dashboard uses that language until the printing ends.
import { Printer } from 'lucide';
import { useEffect, useState } from 'preact/hooks';
import { lang, speak, t } from '../i18n.js';
import { Button } from '../ui/button.jsx';
import { showError } from '../ui/messages.js';

/** LANGUAGE is the customer's, and LOADED that of the report on the page, if there is one. @param {{ language?: string, loaded?: string, error: string }} props */
export function Print({ language, loaded, error }) {
  const [wanted, want] = useState('');
  useEffect(() => {
    if (!wanted) return;
    const own = lang.value,
      end = () => want('');
    addEventListener('afterprint', end);
    speak(wanted).catch((problem) => {
      showError(problem);
      end();
    });
    return () => {
      removeEventListener('afterprint', end);
      void speak(own);
    };
  }, [wanted]);
  // The report can still be loaded in the wanted language while the page's own words are not.
  const isReady = wanted === loaded && wanted === lang.value;
  useEffect(() => {
    if (error) want('');
    else if (isReady) print();
  }, [isReady, wanted, error]);
  return (
    <>
      {language && language !== lang.value && (
        <Button icon={Printer} disabled={!loaded} onClick={() => want(language)}>
          {t('report_print_in', { language: t(`o_${language}`) })}
        </Button>
      )}
      <Button primary icon={Printer} disabled={loaded !== lang.value} onClick={() => print()}>
        {t('print')}
      </Button>
    </>
  );
}
