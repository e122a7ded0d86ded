// SPDX-License-Identifier: MIT
// The catalogue of a language consists of the files words.LANGUAGE.js in the sources' folder and in each folder below it,
// and of the names and labels in channel_types.js.
import { readdirSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** @param {string} folder @param {string} language @returns {Promise<Record<string, string>>} */
export async function readWords(folder, language) {
  /** @type {Record<string, string>} */
  const words = {};
  for (const file of filesBelow(folder).filter((path) => [`words.${language}.js`, 'channel_types.js'].includes(basename(path)))) {
    const version = `${pathToFileURL(file).href}?${statSync(file).mtimeMs}`; // Node.js imports a URL only once
    const module = await import(version);
    for (const [key, text] of module.entriesIn?.(language) ?? Object.entries(module.default)) {
      if (key in words) throw new Error(`${file}: another file has the key ${key} already`);
      words[key] = String(text);
    }
  }
  return words;
}

/** The `recursive` option of readdirSync() is newer than the Node.js of Debian 12. @param {string} folder @returns {string[]} */
export const filesBelow = (folder) =>
  readdirSync(folder, { withFileTypes: true })
    .flatMap((entry) => (entry.isDirectory() ? filesBelow(resolve(folder, entry.name)) : [resolve(folder, entry.name)]))
    .sort();
