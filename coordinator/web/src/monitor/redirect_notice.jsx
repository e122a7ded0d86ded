// SPDX-License-Identifier: MIT
import { t } from '../i18n.js';
import { Callout } from '../ui/callout.jsx';
/** @import { Explanation, Trial } from '../types' */

/** Says that the checks do not reach the page that was probably meant, or reach it through plain HTTP. @param {{ of: Explanation | Trial }} props */
export function RedirectNotice({ of }) {
  const { left_address: left, foreign_redirect: foreign, insecure_redirect: insecure } = of;
  if (left?.option === 'other_hosts') return <Callout tone="degraded">{t('redirect_left_host', { host: left.host })}</Callout>;
  if (left?.option === 'http_version') return <Callout tone="degraded">{t('redirect_left_quic', { host: left.host })}</Callout>;
  if (left) return <Callout tone="degraded">{t('redirect_left', { host: left.host, option: left.option })}</Callout>;
  if (foreign) return <Callout tone="degraded">{t('redirect_foreign', { host: foreign.host })}</Callout>;
  return insecure ? <Callout tone="degraded">{t('redirect_insecure', { host: insecure.host })}</Callout> : null;
}
