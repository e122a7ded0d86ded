// SPDX-License-Identifier: MIT
import { t } from '../i18n.js';
import { Callout } from '../ui/callout.jsx';
/** @import { Explanation, Trial } from '../types' */

/** Says that the checks do not reach the page that was probably meant. @param {{ of: Explanation | Trial }} props */
export function RedirectNotice({ of: { unfollowed_redirect: unfollowed, foreign_redirect: foreign } }) {
  if (unfollowed) return <Callout tone="degraded">{t('redirect_unfollowed', { status: unfollowed.status })}</Callout>;
  return foreign ? <Callout tone="degraded">{t('redirect_foreign', { host: foreign.host })}</Callout> : null;
}
