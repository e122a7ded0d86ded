// SPDX-License-Identifier: MIT
// The incidents of a status page with their timelines, and the dialogs that publish and edit them.
import { ExternalLink, Megaphone, Pencil, Plus, Trash } from 'lucide';
import { useState } from 'preact/hooks';
import { may, present, send } from '../../api.js';
import { useDraft } from '../../draft/draft.js';
import { EditorFrame } from '../../draft/frame.jsx';
import { moment, t } from '../../i18n.js';
import { Button } from '../../ui/button.jsx';
import { Dialog } from '../../ui/dialog.jsx';
import { Empty } from '../../ui/empty.jsx';
import { Menu } from '../../ui/menu.jsx';
import { confirm } from '../../ui/messages.js';
import { Panel } from '../../ui/panel.jsx';
import { MailDelays } from '../mail_delays.jsx';
import { IncidentFields, StageBadge, stageName, stageTone } from './fields.jsx';
import { IncidentText } from './text.jsx';
/** @import { Entered } from './fields.jsx' */
/** @import { Notice, Page } from '../types' */

/** Without NOTICE, a new incident. EDIT is the number of the update to change, or 0 for the title and the components. */
/** @typedef {{ notice?: Notice, edit?: number }} Task */
/** SHOW takes the page after a change. @typedef {{ page: Page, show: (page: Page) => void }} Target */

const RESOLVED_STEP = 10;
const TEXT = { type: 'string' };
const SCHEMA = { properties: { title: TEXT, stage: TEXT, text: TEXT, format: TEXT, components: { type: 'array', items: TEXT } } };

/** The key of the dialog's title, and what its form begins with. @param {Task} task @returns {[string, Entered]} */
function formOf({ notice, edit }) {
  if (!notice) return ['incident_new', { title: '', stage: 'investigating', text: '', format: 'markdown', components: [] }];
  const components = notice.components ?? [],
    update = edit && notice.texts?.[edit - 1];
  if (update) return ['incident_edit_update', { stage: update.stage ?? null, text: update.text, format: update.format ?? 'text' }];
  if (edit === 0) return ['incident_edit', { title: notice.title, components }];
  return ['incident_post', { stage: notice.stage ?? null, text: '', format: 'markdown', components }];
}

/** @param {Target & { task: Task, onClose: () => void }} props */
function TaskDialog({ page, show, task, onClose }) {
  const { notice, edit } = task,
    [title, first] = formOf(task);
  const draft = useDraft({
    key: `notices/${page.name}/${notice?.id ?? ''}/${edit ?? ''}`,
    first,
    schema: SCHEMA,
    store: (value) => {
      const body = { ...value, stage: value.stage ?? undefined };
      return notice && edit !== undefined
        ? send('POST', `/status-pages/${page.name}/notices/${notice.id}/edit`, { ...body, update: edit || undefined })
        : send('POST', `/status-pages/${page.name}/notices`, { ...body, text: value.text ?? '', notice: notice?.id });
    },
    saved: (changed) => {
      show(changed);
      onClose();
    },
  });
  const about = edit !== undefined ? t('incident_edit_quiet') : page.email_channel && !page.mail_delays && t('incident_mailed');
  return (
    <Dialog title={t(title)} wide onClose={onClose}>
      <div class="incident-form">
        {(notice || about) && (
          <p class="quiet">
            {notice && edit !== 0 && <bdi class="incident-subject">{notice.title}</bdi>}
            {about}
          </p>
        )}
        {edit === undefined && <MailDelays delays={page.mail_delays} isPublishing />}
        <EditorFrame draft={draft} button={t(edit === undefined ? 'incident_publish' : 'save')} back={onClose}>
          <IncidentFields
            value={draft.value}
            write={draft.write}
            errorAt={draft.refusal.say}
            components={[...page.components.map((x) => x.name), ...(notice?.components ?? [])]}
          />
        </EditorFrame>
      </div>
    </Dialog>
  );
}

/** @param {Target & { notice: Notice, begin: (task: Task) => void }} props */
function Incident({ page, show, notice, begin }) {
  const mayWrite = may('responder'),
    isOpen = !notice.ended_at;
  const remove = async () => {
    if (await confirm({ title: t('remove'), subject: notice.title, text: t('incident_remove_text'), danger: true }))
      show(await send('DELETE', `/status-pages/${page.name}/notices/${notice.id}`));
  };
  const actions = (
    <>
      <StageBadge stage={notice.stage} />
      {mayWrite && isOpen && <Button onClick={() => begin({ notice })}>{t('incident_post')}</Button>}
      <Menu
        ghost
        items={[
          { text: t('incident_view'), icon: ExternalLink, href: notice.url, target: '_blank' },
          mayWrite && !isOpen && { text: t('incident_post'), icon: Plus, onSelect: () => begin({ notice }) },
          mayWrite && { text: t('incident_edit'), icon: Pencil, onSelect: () => begin({ notice, edit: 0 }) },
          '-',
          mayWrite && { text: t('remove'), icon: Trash, danger: true, onSelect: remove },
        ]}
      />
    </>
  );
  const updates = (notice.texts ?? []).map((update, i) => (
    <li key={i} class={`tone-${stageTone(update.stage)}`}>
      <div class="cluster">
        <b>{update.stage ? stageName(update.stage) : t('incident_update')}</b>
        <span class="quiet">
          <time dateTime={update.at}>{moment(update.at, present())}</time>
          {update.edited_at && ` · ${t('incident_edited')}`}
        </span>
        {mayWrite && (
          <Button ghost compact icon={Pencil} label={t('incident_edit_update')} onClick={() => begin({ notice, edit: i + 1 })} />
        )}
      </div>
      <IncidentText update={update} />
    </li>
  ));
  // Titles repeat, so the article is no landmark that would need a unique name.
  return (
    <article class="incident">
      <Panel tone={isOpen ? stageTone(notice.stage) : undefined}>
        <div class="incident-head">
          <div>
            <h3>
              <bdi>{notice.title}</bdi>
            </h3>
            {notice.components && <p class="quiet">{t('incident_affected', { names: notice.components.join(t('draft_separator')) })}</p>}
          </div>
          <div class="cluster">{actions}</div>
        </div>
        <ol class="incident-timeline" reversed>
          {updates.reverse()}
        </ol>
      </Panel>
    </article>
  );
}

/** @param {Target} props */
export function Incidents({ page, show }) {
  const [task, setTask] = useState(/** @type {Task | null} */ (null)),
    [shown, setShown] = useState(RESOLVED_STEP);
  const all = (page.notices ?? []).toReversed(),
    resolved = all.filter((x) => x.ended_at);
  return (
    <section class="stack" aria-labelledby="incidents">
      <div class="incident-head">
        <h2 id="incidents">{t('incidents')}</h2>
        {may('responder') && (
          <Button primary icon={Megaphone} onClick={() => setTask({})}>
            {t('incident_new')}
          </Button>
        )}
      </div>
      {all.length === 0 && (
        <Panel>
          <Empty icon={Megaphone} title={t('incident_none')} text={t('incident_none_text')} />
        </Panel>
      )}
      {[...all.filter((x) => !x.ended_at), ...resolved.slice(0, shown)].map((notice) => (
        <Incident key={notice.id} {...{ page, show, notice }} begin={setTask} />
      ))}
      {resolved.length > shown && (
        <div>
          <Button onClick={() => setShown(shown + RESOLVED_STEP)}>{t('incident_older')}</Button>
        </div>
      )}
      {task && <TaskDialog {...{ page, show, task }} onClose={() => setTask(null)} />}
    </section>
  );
}
