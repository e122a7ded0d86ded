// SPDX-License-Identifier: MIT
// The page that changes or removes a monitor.
import { Copy, Trash } from 'lucide';
import { useAnswer } from '../answer.js';
import { get, may } from '../api.js';
import { SourceNotice } from '../forms/object_page.jsx';
import { useSchemas } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { removeMonitor } from '../monitor/remove.jsx';
import { Button } from '../ui/button.jsx';
import { PageHeader } from '../ui/page_header.jsx';
import { Editor, useStoredDraft } from './editor.jsx';
import { NoEditor, Pending } from './gate.jsx';
import { isOfLabel } from './silence.jsx';
import { Warnings } from './yaml.jsx';
/** @import { Schema } from '../forms/types' */
/** @import { Monitor } from '../types' */

/** @param {{ schema: Schema, stored: Monitor, saved: (response: Monitor) => void }} props */
function Stored({ schema, stored, saved }) {
  const draft = useStoredDraft(schema, stored, saved);
  return (
    <Editor {...{ draft, schema, stored }}>
      <Warnings warnings={stored.warnings?.filter((w) => !isOfLabel(w))} />
    </Editor>
  );
}

/** @param {{ id: string }} props */
export function Edit({ id }) {
  const { value: m, replace, error } = useAnswer(() => get(`/monitors/${encodeURIComponent(id)}`), [id]);
  const schemas = useSchemas();
  if (!may('editor')) return <NoEditor />;
  if (!m || !schemas.value) return <Pending error={error || schemas.error} />;
  return (
    <>
      <PageHeader title={t('editor_title')} back={{ href: `/monitors/${m.id}`, text: m.name }}>
        <Button icon={Copy} href={`/new?from=${m.id}`}>
          {t('editor_duplicate')}
        </Button>
        <Button danger icon={Trash} onClick={() => removeMonitor(m)}>
          {t('remove')}
        </Button>
      </PageHeader>
      <SourceNotice source={m.source} />
      <Stored key={m.id} schema={schemas.value.monitor} stored={m} saved={replace} />
    </>
  );
}
