// SPDX-License-Identifier: MIT
// Only the button uses an invitation, so a scanner that opens the link and runs its scripts does not.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { send, session } from '../api.js';
import { day, t } from '../i18n.js';
import { go } from '../place.js';
import { Button } from '../ui/button.jsx';
import { invitation } from './links.js';
import { NewKey } from './new_key.jsx';
import { Stay } from './stay.jsx';
/** @import { Session } from '../types' */

/** @param {Session} begun @param {string} path */
function enter(begun, path) {
  go(path, true);
  invitation.value = '';
  session.value = begun;
}

/** @param {{ secret: string }} props */
export function Invitation({ secret }) {
  const preview = useAnswer(() => send('POST', '/invitation/preview', { secret }), [secret]);
  const [stay, setStay] = useState(false),
    [busy, setBusy] = useState(false),
    [error, setError] = useState(''),
    [accepted, setAccepted] = useState(/** @type {{ key: string, begun: Session } | null} */ (null));
  const offer = preview.value;
  const accept = () => {
    setBusy(true);
    send('POST', '/invitation/accept', { secret, stay })
      .then(({ secret: key, ...begun }) => {
        if (!key) return enter(begun, '/?wall=1');
        go('/', true);
        setAccepted({ key, begun });
      })
      .catch((x) => setError(x.message))
      .finally(() => setBusy(false));
  };
  if (accepted)
    return (
      <>
        <h1>{t('yours', { name: accepted.begun.name })}</h1>
        <NewKey name={accepted.begun.name} secret={accepted.key} done={() => enter(accepted.begun, '/')} />
      </>
    );
  return (
    <>
      <h1>{offer ? t('invitation_for', { name: offer.name }) : t('invitation')}</h1>
      {offer && (
        <>
          <p>
            {t(offer.wall ? 'invitation_wall' : 'invitation_grants', {
              role: offer.role,
              sees: offer.organizations?.join(', ') ?? t('all'),
            })}{' '}
            {offer.key_expires_at && t('access_ends', { at: day(offer.key_expires_at) })}
          </p>
          {!offer.wall && <Stay stay={stay} write={setStay} />}
          <Button primary busy={busy} onClick={accept}>
            {t('invitation_accept')}
          </Button>
        </>
      )}
      <p role="alert" class="t-down">
        {error || preview.error}
      </p>
      {preview.error && <Button onClick={() => location.assign('/')}>{t('log_in')}</Button>}
    </>
  );
}
