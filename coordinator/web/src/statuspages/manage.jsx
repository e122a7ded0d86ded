// SPDX-License-Identifier: MIT
// The incidents and subscribers of a status page.
import { ExternalLink } from 'lucide';
import { useEffect, useState } from 'preact/hooks';
import { useLive } from '../answer.js';
import { get, may, send } from '../api.js';
import { Problem } from '../forms/form.jsx';
import { day, t } from '../i18n.js';
import { shortName } from '../organizations.js';
import { Do, Table } from '../ui/parts.jsx';
import { where } from '../place.js';
import { refresh } from '../store.js';
import { Button } from '../ui/button.jsx';
import { Loading } from '../ui/loading.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Panel } from '../ui/panel.jsx';
import { Incidents } from './incidents/list.jsx';
import { MailDelays } from './mail_delays.jsx';
/** @import { Page, Subscriber } from './types' */

/** @param {{ id: string, page: Page }} props */
function Subscribers({ id, page }) {
  const [version, setVersion] = useState(0);
  const { value, error } = useLive(() => get(`/status-pages/${id}/subscribers`), [page.url, version]);
  const items = value?.items ?? [];
  const through = page.email_channel ? t('sp_channel', { name: shortName(page.email_channel) }) : t('sp_no_channel');
  /** @param {Subscriber} s */
  const remove = (s) => send('DELETE', `/status-pages/${id}/subscribers/${s.id}`).then(() => setVersion((n) => n + 1));
  return (
    <Panel id="sp-subscribers" title={t('sp_subscribers', { n: value ? items.length : '…' })}>
      <Problem error={error} />
      <p class="quiet">{page.email_channel === 'sender:email' ? t('sp_sender') : through}</p>
      {!value && !error && <Loading rows={1} />}
      {items.length > 0 && (
        <Table
          items={items}
          heads={['sp_address', 'sp_since']}
          id={(s) => s.id}
          row={(s) => [s.address, day(s.created_at), <Do key="remove" sure text={t('remove')} act={() => remove(s)} />]}
        />
      )}
    </Panel>
  );
}

/** @param {{ name: string }} props */
export function Manage({ name }) {
  const id = encodeURIComponent(name);
  const { value: page, replace: show, error } = useLive(() => get(`/status-pages/${id}`), [id]);
  useEffect(() => () => void refresh(), []); // the home page lists the open incidents
  return (
    <>
      <PageHeader
        title={<bdi>{page?.title ?? name}</bdi>}
        description={page && <span class="sp-url">{page.url}</span>}
        back={{ href: where({ page: '' }), text: t('s_pages') }}
      >
        {page?.private && may('editor') && (
          <Do sure text={t('sp_new_address')} act={() => send('POST', `/status-pages/${id}/address`).then(show)} />
        )}
        {page && (
          <Button icon={ExternalLink} href={page.url} target="_blank">
            {t('incident_open_page')}
          </Button>
        )}
      </PageHeader>
      <Problem error={error} />
      {!page && !error && <Loading />}
      {page && (
        <div class="stack">
          <MailDelays delays={page.mail_delays} />
          <Incidents {...{ page, show }} />
          {may('editor') && <Subscribers {...{ id, page }} />}
        </div>
      )}
    </>
  );
}
