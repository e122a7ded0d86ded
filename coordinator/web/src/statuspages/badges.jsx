// SPDX-License-Identifier: MIT
// The badges of a public status page, with their Markdown.
import { useState } from 'preact/hooks';
import { useAnswer, useLive } from '../answer.js';
import { get } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { t } from '../i18n.js';
import { where } from '../place.js';
import { Copy } from '../ui/copy.jsx';
import { Field } from '../ui/field.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Panel } from '../ui/panel.jsx';
/** @import { Api } from '../types' */
/** @import { Page } from './types' */

/** @param {Api<'badge'>} badge */
const titleOf = ({ component, group, days }) =>
  t(days ? 'sp_badge_uptime' : 'sp_badge_state', { name: group ? `${group} / ${component}` : component, n: days ?? 0 });

/** @param {{ id: string, page: Page }} props */
function Picker({ id, page }) {
  const { value, error } = useAnswer(() => get(`/status-pages/${id}/badges`), [id, page.url]);
  const [chosen, choose] = useState('');
  const options = [
    { value: `${page.url}badge.svg`, text: t('sp_badge_state', { name: page.title ?? page.name }) },
    ...(value?.items ?? []).map((badge) => ({ value: badge.url, text: titleOf(badge) })),
  ];
  const { value: url, text } = options.find((x) => x.value === chosen) ?? options[0];
  return (
    <Panel id="sp-badges" title={page.title ?? page.name} description={t('sp_badges_about')}>
      <Problem error={error} />
      <Field label={t('sp_badge')} options={options} value={url} write={choose} />
      <p>
        {/* The dashboard may load images only from its own origin, and the page may have another. */}
        <img class="sp-badge" src={`/s/${page.name}/${url.split('/').at(-1)}`} alt={text} />
      </p>
      <Copy text={`[![${text.replace(/[\\[\]<>`*_&|]/g, '\\$&')}](${url})](${page.url})`} />
    </Panel>
  );
}

/** A private page offers none, because the URL of a badge would reveal that of the page. @param {{ name: string }} props */
export function Badges({ name }) {
  const id = encodeURIComponent(name);
  const { value: page, error } = useLive(() => get(`/status-pages/${id}`), [id]);
  return (
    <>
      <PageHeader title={t('sp_badges')} back={{ href: where({ badges: '' }), text: t('s_pages') }} />
      <Problem error={error} />
      {page ? !page.private && <Picker {...{ id, page }} /> : !error && <Loading />}
    </>
  );
}
