// SPDX-License-Identifier: MIT
// Publishes an incident about a monitor on the status pages that show it. The coordinator proposes the texts, so one click is enough.
import { Copy, Megaphone } from 'lucide';
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, may, send } from '../api.js';
import { Form, Problem, useRefusal } from '../forms/form.jsx';
import { t } from '../i18n.js';
import { refresh } from '../store.js';
import { Button } from '../ui/button.jsx';
import { Callout } from '../ui/callout.jsx';
import { Dialog, DialogActions } from '../ui/dialog.jsx';
import { Empty } from '../ui/empty.jsx';
import { Field } from '../ui/field.jsx';
import { Loading } from '../ui/loading.jsx';
import { toast } from '../ui/messages.js';
import { IncidentFields } from './incidents/fields.jsx';
import { MailDelays } from './mail_delays.jsx';
/** @import { Api } from '../types' */
/** @import { Stage } from './incidents/fields.jsx' */

/** @typedef {Api<'notice_draft'>} Proposal */
/** @typedef {{ title?: string, stage: Stage, text: string, format: 'text' | 'markdown', components?: string[] }} Note */
/** What happens on one page. @typedef {{ proposal: Proposal, action: string, new: Note, update: Note }} Entry */

/** @param {Proposal} proposal @returns {Entry} */
function entryOf(proposal) {
  const { title, text, stage, components, open } = proposal;
  // An incident that names no components may be about any, and stays so.
  const affected = open?.components.length ? [...new Set([...open.components, ...components])] : undefined;
  // The proposed text is news only if the incident lacks one of these components.
  const isNews = affected && affected.length !== open?.components.length;
  return {
    proposal,
    action: open ? 'update' : 'new',
    new: { title, stage, text, format: 'text', components },
    // A proposed text is no Markdown, because it contains the names of components.
    update: {
      stage: open?.stage ?? stage,
      text: isNews ? text : '',
      format: isNews ? 'text' : 'markdown',
      components: affected,
    },
  };
}

/** @param {Entry} entry */
const noteOf = (entry) => (entry.action === 'new' || entry.action === 'update' ? entry[entry.action] : undefined);

/** ABOVE is what the nearest page before this one publishes.
 * @param {{ entry: Entry, write: (entry: Entry) => void, alone: boolean, above?: Note, errorAt: (path: string) => string | undefined }} props */
function PageEntry({ entry, write, alone, above, errorAt }) {
  const { proposal, action } = entry,
    { open, page, page_title: title } = proposal,
    name = alone || title === page ? title : `${title} (${page})`;
  const options = [
    ...(open ? [{ value: 'update', text: t('incident_choose_update', { title: open.title }) }] : []),
    { value: 'new', text: t('incident_choose_new') },
    ...(alone ? [] : [{ value: 'skip', text: t('incident_choose_skip') }]),
  ];
  /** The proposed text does not fit a later stage. @param {Note} note @param {Note} old */
  const isOutdated = (note, old) => note.stage !== old.stage && note.text === proposal.text;
  const own = noteOf(entry);
  /** @param {Note} note */
  const copy = ({ stage, text, format }) => write({ ...entry, [action]: { ...own, stage, text, format } });
  if (action === 'done') return <Callout tone="up">{t('incident_published_on', { name })}</Callout>;
  return (
    <div class={alone ? 'incident-entry' : 'incident-entry several'}>
      {options.length > 1 ? (
        <Field label={t('incident_on_page', { name })} options={options} value={action} write={(action) => write({ ...entry, action })} />
      ) : (
        <p class="quiet">{t('incident_appears_on', { name })}</p>
      )}
      {own && proposal.mailed && !proposal.mail_delays && <p class="quiet">{t('incident_mailed')}</p>}
      {own && <MailDelays delays={proposal.mail_delays} isPublishing />}
      {own && above && (
        <p>
          <Button icon={Copy} onClick={() => copy(above)}>
            {t('incident_copy')}
          </Button>
        </p>
      )}
      {(action === 'new' || action === 'update') && (
        <IncidentFields
          value={entry[action]}
          write={(note) => write({ ...entry, [action]: isOutdated(note, entry[action]) ? { ...note, text: '' } : note })}
          components={[...((action === 'update' && open?.components) || []), ...proposal.components]}
          errorAt={errorAt}
        />
      )}
    </div>
  );
}

/** SEPARATE: the pages may be those of different customers, so no text is copied between them.
 * @param {{ proposals: Proposal[], separate: boolean, onClose: () => void }} props */
function Publish({ proposals, separate, onClose }) {
  const [entries, setEntries] = useState(() => proposals.map(entryOf)),
    [current, setCurrent] = useState(''),
    refusal = useRefusal();
  /** @param {Entry} entry */
  const write = (entry) => setEntries((all) => all.map((x) => (x.proposal === entry.proposal ? entry : x)));
  const due = entries.filter((x) => x.action === 'new' || x.action === 'update');

  /** A page that has its incident is marked, so that a second attempt after a refusal does not publish there again. */
  async function publish() {
    try {
      for (const entry of due) {
        const { page, open } = entry.proposal;
        setCurrent(page);
        await send('POST', `/status-pages/${page}/notices`, entry.action === 'new' ? entry.new : { ...entry.update, notice: open?.id });
        if (entry !== due.at(-1)) write({ ...entry, action: 'done' });
      }
      toast(t('incident_published_on', { name: due.map((x) => x.proposal.page_title).join(t('draft_separator')) }));
      onClose();
    } finally {
      refresh();
    }
  }

  return (
    <Form refusal={refusal} submit={publish} kind="incident-form">
      {entries.map((entry, i) => (
        <PageEntry
          key={entry.proposal.page}
          {...{ entry, write }}
          alone={entries.length === 1}
          above={separate ? undefined : entries.slice(0, i).map(noteOf).filter(Boolean).at(-1)}
          errorAt={(path) => (entry.proposal.page === current ? refusal.say(path) : undefined)}
        />
      ))}
      <DialogActions onCancel={onClose}>
        <Button primary type="submit" disabled={due.length === 0}>
          {t('incident_publish')}
        </Button>
      </DialogActions>
    </Form>
  );
}

/** The texts follow the present state of MONITOR, or of the monitor of ALERT. CAUSE adds the monitors that share its cause.
 * @param {{ monitor?: { id: string } | null, alert?: { monitor?: { id?: string } | null } | null, cause?: boolean, onClose: () => void }} props */
export function IncidentDialog({ monitor, alert, cause = false, onClose }) {
  const id = monitor?.id ?? alert?.monitor?.id;
  const { value, error } = useAnswer(() => get(`/monitors/${id}/notice-drafts?cause=${cause}`), [id]);
  return (
    <Dialog title={t('incident_tell')} wide={value?.items.length !== 0} onClose={onClose}>
      <Problem error={error} />
      {!value && !error && <Loading rows={6} />}
      {value?.items.length === 0 && (
        <Empty
          icon={Megaphone}
          title={t('incident_no_page')}
          text={t(may('editor') ? 'incident_no_page_editor' : 'incident_no_page_other')}
        >
          <Button primary href="/settings/status-pages" onClick={onClose}>
            {t('incident_to_pages')}
          </Button>
        </Empty>
      )}
      {value && value.items.length > 0 && <Publish proposals={value.items} separate={cause} onClose={onClose} />}
    </Dialog>
  );
}
