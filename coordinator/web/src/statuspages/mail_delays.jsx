// SPDX-License-Identifier: MIT
// Which subscribers of a status page get their email late, or not at all.
import { present } from '../api.js';
import { moment, t } from '../i18n.js';
import { Callout } from '../ui/callout.jsx';
/** @import { Api } from '../types' */

/** @typedef {NonNullable<Api<'status_page'>['mail_delays']>} Delays */

/** @param {string} key @param {Delays['next']} delay */
function delayWords(key, delay) {
  if (!delay) return '';
  const end = delay.until ? t('sp_mails_until', { at: moment(delay.until, present()) }) : t('sp_mails_lost');
  return `${t(key, { n: delay.mails })} ${end}`;
}

/** IS_PUBLISHING: news is about to be sent. @param {{ delays?: Delays, isPublishing?: boolean }} props */
export function MailDelays({ delays, isPublishing }) {
  const omitted = delays?.without_access;
  const lines = [
    isPublishing ? delayWords('sp_mails_next', delays?.next) : delayWords('sp_mails_waiting', delays?.waiting),
    omitted && t('sp_mails_private', { n: omitted }),
  ].filter(Boolean);
  return lines.length > 0 ? <Callout tone="degraded">{lines.join(' ')}</Callout> : null;
}
