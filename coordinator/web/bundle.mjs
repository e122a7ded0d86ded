// SPDX-License-Identifier: MIT
// How esbuild bundles the dashboard, both for the coordinator (build.mjs) and for the development server (dev.mjs).
import { basename, dirname, resolve } from 'node:path';
import { filesBelow, readWords } from './words.mjs';

/** A module that exports WORDS. Keys and texts are apart, since each compress better among their like. @param {Record<string, string>} words */
const catalogue = (words) => `const texts = ${JSON.stringify(Object.values(words))};
export default Object.fromEntries(${JSON.stringify(Object.keys(words).join('|'))}.split('|').map((key, i) => [key, texts[i]]))`;

/** The first page needs none of these texts, so they are loaded with the other pages. @param {string} folder @param {string} language */
export const laterWords = async (folder, language) => ({
  ...(await readWords(resolve(folder, 'editor'), language)),
  ...(await readWords(resolve(folder, 'reports'), language)),
  ...(await readWords(resolve(folder, 'settings'), language)),
  ...(await readWords(resolve(folder, 'statuspages'), language)),
});

/** The editor's catalogue gets the later texts, and the main one all others. @param {string} folder @param {string} path */
async function wordsFor(folder, path) {
  const language = path.split('.').at(-2) ?? '',
    later = await laterWords(folder, language);
  if (basename(dirname(path)) === 'editor') return later;
  return Object.fromEntries(Object.entries(await readWords(folder, language)).filter(([key]) => !(key in later)));
}

/** @param {string} folder @returns {import('esbuild').Plugin} */
const catalogues = (folder) => ({
  name: 'catalogues',
  setup: (bundler) =>
    bundler.onLoad({ filter: /words\.\w+\.js$/ }, async ({ path }) => {
      const files = filesBelow(folder);
      const watched = { watchFiles: files.filter((file) => /words\.\w+\.js$/.test(file)), watchDirs: [...new Set(files.map(dirname))] };
      // After an exception, esbuild would not notice that the file has been corrected.
      return wordsFor(folder, path).then(
        (words) => ({ ...watched, contents: catalogue(words) }),
        (error) => ({ ...watched, errors: [{ text: error.message }] }),
      );
    }),
});

/** @param {string} folder of the sources @returns {import('esbuild').BuildOptions} */
export const bundleOptions = (folder) => ({
  entryPoints: [resolve(folder, 'app.jsx'), resolve(folder, 'style.css')],
  bundle: true,
  splitting: true, // each language and each group of pages has a file of its own
  plugins: [catalogues(folder)],
  chunkNames: '[name].[hash]',
  charset: 'utf8',
  write: false,
  format: 'esm',
  target: ['es2022'],
  jsx: 'automatic',
  jsxImportSource: 'preact',
});
