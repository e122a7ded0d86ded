// SPDX-License-Identifier: MIT
// The page that changes or removes a monitor.
import { useState } from 'preact/hooks';
import { useAnswer } from '../answer.js';
import { get, may, send } from '../api.js';
import { Problem } from '../form.jsx';
import { SourceNotice } from '../forms/object_page.jsx';
import { useSchemas, writable } from '../forms/schemas.js';
import { t } from '../i18n.js';
import { Do } from '../parts.jsx';
import { go } from '../place.js';
import { Editor } from './editor.jsx';
import { Warnings } from './yaml.jsx';

/** @param {{ id: string }} props */
export function Edit({ id }) {
  const { value: m, replace, error } = useAnswer(() => get(`/monitors/${encodeURIComponent(id)}`), [id]);
  const schemas = useSchemas(),
    [saves, count] = useState(0);
  if (!may('editor')) return <p class="quiet">{t('no_editor')}</p>;
  if (!m || !schemas.value) return <Problem error={error || schemas.error} />;
  /** @param {object} stored */
  const saved = (stored) => {
    replace(stored);
    count(saves + 1);
  };
  return (
    <>
      <p class="crumb">
        <a href={`/monitors/${m.id}`}>
          <bdi>{m.name}</bdi>
        </a>
      </p>
      <h1>{t('editor_title', { type: m.type })}</h1>
      <p class="tools">
        <a href={`/new?from=${m.id}`}>{t('editor_duplicate')}</a>
        <Do sure text={t('remove')} act={() => send('DELETE', `/monitors/${m.id}`).then(() => go('/'))} />
      </p>
      <SourceNotice source={m.source} />
      <Editor key={saves} first={writable(schemas.value.monitor, m)} stored={m} saved={saved}>
        {saves > 0 && <p role="status">{t('saved')}</p>}
        <Warnings warnings={m.warnings} />
      </Editor>
    </>
  );
}
