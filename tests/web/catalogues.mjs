// SPDX-License-Identifier: MIT
// usage: node catalogues.mjs FOLDER    compares the languages of the dashboard whose sources are in FOLDER: each text exists in all of them
// with the same values, and all texts are used.
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { filesBelow, readWords } from './words.mjs';

const folder = process.argv[2];
const en = await readWords(folder, 'en');
const ja = await readWords(folder, 'ja');

/** The names of the values in TEXT. @param {string | undefined} text */
const values = (text) => [...new Set([...(text ?? '').matchAll(/\{(\w+)/g)].map((m) => m[1]))].sort().join(', ');

const source = filesBelow(folder)
  .filter((file) => /\.jsx?$/.test(file) && !basename(file).startsWith('words.'))
  .map((file) => readFileSync(file, 'utf8'))
  .join('\n');
const asked = [...source.matchAll(/\bt\('([\w-]+)'/g)].map((m) => m[1]);
// Texts whose names come from the API: kinds of alerts, reasons and self-tests of probes, turns, outcomes of a manual check; states, severities and standings; what was changed; the status of regions.
const named =
  /^(label|k|r|refresh|skip|st|turn|p|s|v|l|h|o|regions_(line|trouble|speed))_|^(up|warning|absent|none|split|open|closed|critical|unknown|never-seen|quarantined|excluded|acknowledged|secret)$/;

/** @type {string[]} */
const problems = [];
for (const key of new Set([...Object.keys(en), ...Object.keys(ja), ...asked])) {
  if (!(key in en) || !(key in ja)) problems.push(`${key}: it is missing in ${key in en ? 'words.ja.js' : 'words.en.js'}`);
  else if (values(en[key]) !== values(ja[key]))
    problems.push(`${key}: values ${values(en[key])} in English, ${values(ja[key])} in Japanese`);
  else if (key.startsWith('one_')) key.slice(4) in en || problems.push(`${key}: it replaces no text`);
  else if (!named.test(key) && !new RegExp(`['\\s{]${key}[':]`).test(source)) problems.push(`${key}: no page uses it`);
}
for (const problem of problems) console.log(problem);
process.exitCode = problems.length ? 1 : 0;
