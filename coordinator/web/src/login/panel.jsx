// SPDX-License-Identifier: MIT
// The login form takes the place of any page, so the address still names the page that was asked for.
import { useEffect, useState } from 'preact/hooks';
import { logIn } from '../api.js';
import { t } from '../i18n.js';
import { place } from '../place.js';
import { SignOn } from '../signon/button.jsx';
import { ready } from '../store.js';
import { Button } from '../ui/button.jsx';
import { PlainForm } from '../ui/form.jsx';
import { Invitation } from './invitation.jsx';
import { invitation, rememberWanted, takeWanted } from './links.js';
import { Stay } from './stay.jsx';

/** @param {{ problem: string }} props */
function KeyForm({ problem }) {
  const [error, setError] = useState(problem),
    [stay, setStay] = useState(false);
  useEffect(() => {
    rememberWanted(stay);
    return () => void takeWanted();
  }, [stay, place.value]);
  /** @param {HTMLFormElement} form */
  const enter = (form) => {
    const key = new FormData(form).get('key');
    setError('');
    return logIn({ key: String(key).trim(), stay }).catch((x) => {
      setError(x.message);
      document.getElementById('key')?.focus();
    });
  };
  return (
    <>
      <h1>{t('log_in')}</h1>
      {ready.value && <p class="lead">{t('log_in_ended')}</p>}
      <SignOn />
      <PlainForm submit={enter}>
        <p class="field">
          <label for="key">{t('key')}</label>
          <input
            id="key"
            name="key"
            type="password"
            autocomplete="current-password"
            required
            placeholder="qk_…"
            aria-invalid={Boolean(error)}
            aria-describedby="key-error"
          />
          <span id="key-error" role="alert" class="t-down">
            {error}
          </span>
        </p>
        <Stay stay={stay} write={setStay} />
        <Button primary type="submit">
          {t('log_in')}
        </Button>
      </PlainForm>
      <p class="quiet">{t('log_in_without_key')}</p>
      <p class="quiet">
        {t('log_in_hint')} <code>sudo quorate dashboard</code>
      </p>
    </>
  );
}

/** @param {{ problem: string, stranger?: boolean }} props PROBLEM: why a link or (STRANGER) single sign-on did not log in; "": neither was tried */
export const LoginPanel = ({ problem, stranger }) => (
  <div class="login panel">
    {invitation.value ? (
      <Invitation secret={invitation.value} />
    ) : stranger ? (
      <>
        <h1>{t('stranger')}</h1>
        <p class="lead">{problem}</p>
      </>
    ) : (
      <KeyForm problem={problem} />
    )}
  </div>
);
