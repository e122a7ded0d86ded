// SPDX-License-Identifier: MIT
// What the pages show in place of a monitor that no longer exists.
import { useAnswer } from '../answer.js';
import { get } from '../api.js';
import { t } from '../i18n.js';
import { PageHeader } from '../ui/page_header.jsx';

/** @typedef {{ id: string, name?: string, error: string }} Missing */

/**
 * The results of a removed monitor stay readable by its id, which tells it from one that never existed. ERROR is shown for the latter.
 * @param {Missing} props
 */
export function MissingMonitor({ id, name, error }) {
  const { value: existed, refused } = useAnswer(() => get(`/monitors/${encodeURIComponent(id)}/results?limit=1`), [id]);
  if (refused) return <PageHeader title={t('not_found')} description={error} />;
  return (
    <PageHeader
      title={<bdi>{name ?? t(existed ? 'monitor' : 'loading')}</bdi>}
      description={existed && t('monitor_removed')}
      back={{ href: '/', text: t('overview') }}
    />
  );
}
