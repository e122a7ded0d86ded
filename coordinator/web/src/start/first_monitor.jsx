// SPDX-License-Identifier: MIT
// The top of the first screen. The page Add continues with the target.
import { Play } from 'lucide';
import { useState } from 'preact/hooks';
import { t } from '../i18n.js';
import { go } from '../place.js';
import { Button } from '../ui/button.jsx';
import { PlainForm } from '../ui/form.jsx';
import { firstTarget } from './first_target.js';

export function FirstMonitor() {
  const [text, setText] = useState('');
  const submit = async () => {
    firstTarget.text = text;
    go('/new');
  };
  return (
    <PlainForm class="paste panel" submit={submit}>
      <label for="first-target">{t('first_target')}</label>
      <input
        id="first-target"
        required
        inputMode="url"
        autocapitalize="off"
        placeholder="https://shop.example.com/"
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <Button type="submit" primary icon={Play}>
        {t('new_look')}
      </Button>
      <small>
        <a href="/new">{t('first_rows')}</a> {t('first_import')} <code>quorate import --help</code>
      </small>
    </PlainForm>
  );
}
