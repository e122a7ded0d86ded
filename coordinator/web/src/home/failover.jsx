// SPDX-License-Identifier: MIT
// What would go wrong if the standby coordinator took over.
import { duration, t } from '../i18n.js';
import { status } from '../store.js';
import { Callout } from '../ui/callout.jsx';

const TEXTS = { settings: 'failover_settings', clock: 'failover_clock', url: 'failover_url' };

export const FailoverWarnings = () =>
  status.value?.standby?.warnings?.map(({ kind, address, keys, ahead_s }) => (
    <Callout key={kind + address} tone="degraded">
      <bdi>{t(TEXTS[kind], { address, keys: keys?.join(', '), time: duration(Math.abs(ahead_s ?? 0) * 1000) })}</bdi>
    </Callout>
  ));
