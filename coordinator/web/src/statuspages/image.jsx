// SPDX-License-Identifier: MIT
// Turns an image file into the data URL of a logo or an icon. A file that is too large, or of another type, is drawn anew.
import { Image, Trash2, Upload } from 'lucide';
import { useRef, useState } from 'preact/hooks';
import { t } from '../i18n.js';
import { Button } from '../ui/button.jsx';
import { Field } from '../ui/field.jsx';
import { Icon } from '../ui/icon.jsx';
import { imageType } from './image_type.js';
/** @import { ControlProps } from '../forms/types' */

const MAX_BYTES = 32768;
/** Twice the size of a logo on the page, for dense screens. */
const WIDTH = 360,
  HEIGHT = 80;

/** Rejects if FILE is no raster image. @param {File} file @returns {Promise<string>} */
async function toDataUrl(file) {
  const image = await createImageBitmap(file);
  const bytes = file.size <= MAX_BYTES ? String.fromCharCode(...new Uint8Array(await file.arrayBuffer())) : '',
    type = imageType(bytes);
  if (type) return `data:${type};base64,${btoa(bytes)}`;
  const scale = Math.min(1, WIDTH / image.width, HEIGHT / image.height),
    canvas = document.createElement('canvas');
  canvas.width = Math.ceil(image.width * scale);
  canvas.height = Math.ceil(image.height * scale);
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.toDataURL('image/webp', 0.9);
}

/** DARK: the image is meant for a dark background. @param {ControlProps & { dark?: boolean }} props */
export function ImageInput({ label, hint, value, write, error, dark }) {
  const [problem, setProblem] = useState(''),
    input = useRef(/** @type {HTMLInputElement | null} */ (null));
  // Reading a file takes time, and an old WRITE would undo what was edited meanwhile.
  const latest = useRef(write);
  latest.current = write;
  const choose = (/** @type {HTMLInputElement} */ chooser) => {
    const file = chooser.files?.[0];
    chooser.value = ''; // the draft has the image, and the same file can be chosen again after it was removed or discarded
    setProblem('');
    if (file)
      toDataUrl(file).then(
        (url) => latest.current(url),
        () => setProblem(t('sp_logo_refused', { name: file.name })),
      );
  };
  return (
    <Field {...{ label, hint, value }} error={problem || error}>
      {(attributes) => (
        <div class="cluster">
          <span class={dark ? 'sp-image sp-dark' : 'sp-image'}>
            {value ? <img src={String(value)} alt={label} /> : <Icon of={Image} />}
          </span>
          <input
            {...attributes}
            ref={input}
            hidden
            type="file"
            accept="image/png,image/jpeg,image/gif,image/webp"
            onChange={(event) => choose(event.currentTarget)}
          />
          <Button icon={Upload} label={`${t('sp_upload')}: ${label}`} onClick={() => input.current?.click()}>
            {t('sp_upload')}
          </Button>
          {Boolean(value) && <Button ghost icon={Trash2} label={t('form_remove', { name: label })} onClick={() => write(undefined)} />}
        </div>
      )}
    </Field>
  );
}
