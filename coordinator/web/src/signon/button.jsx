// SPDX-License-Identifier: MIT
import { useEffect, useState } from 'preact/hooks';
import { get } from '../api.js';
import { t } from '../i18n.js';

/** Leaves the dashboard for the OpenID provider. After the login, the browser returns to the present address. */
function leave() {
  location.assign(`/sign-on?next=${encodeURIComponent(location.pathname + location.search.replaceAll('\\', '%5C'))}`);
}

/** The button for single sign-on, if a provider is configured. */
export function SignOn() {
  const [offered, offer] = useState(false);
  useEffect(() => {
    get('/session/methods').then(
      (methods) => offer(methods.single_sign_on),
      () => {}, // the login with a key remains
    );
  }, []);
  return offered ? (
    <p>
      <button type="button" id="sign-on" class="main" onClick={leave}>
        {t('sign_on')}
      </button>
    </p>
  ) : null;
}
