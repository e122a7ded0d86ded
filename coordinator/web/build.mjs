// SPDX-License-Identifier: MIT
// usage: node build.mjs OUT.c    bundles src/ and writes the files as a C source that is linked into the coordinator.
// The names of scripts and styles contain a hash of their content, so that browsers may keep them for ever. The build fails when
// the first page has grown over its budget: people open it on a phone, at night, over a bad connection.
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { bundleOptions, laterWords } from './bundle.mjs';

/** Compressed bytes that a browser loads before it shows the first page: scripts, styles and the texts of the longest language. */
const BUDGET = 78_000;
/** @type {Record<string, string>} */
const TYPES = {
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  html: 'text/html; charset=utf-8',
  svg: 'image/svg+xml',
};

const { outputFiles, metafile } = await build({
  ...bundleOptions('src'),
  outdir: 'out',
  metafile: true,
  entryNames: 'app.[hash]',
  minify: true,
  legalComments: 'none',
});

/** The first script names the libraries of all. Their licences are in packaging/debian/copyright. */
const NOTICE =
  '/* Contains preact, (c) Jason Miller, @preact/signals, (c) Preact Team, uPlot, (c) Leon Sorokin, and lean-qr, (c) David Evans: MIT licence. ' +
  'Lucide, (c) Lucide Icons and Contributors: ISC licence; in part (c) Cole Bemis: MIT licence. */\n';

/** The file at PATH, and all that a browser must load before it can run that file. @param {string} path @returns {string[]} */
const needed = (path) => [
  basename(path),
  ...metafile.outputs[path].imports.filter((x) => x.kind === 'import-statement').flatMap((x) => needed(x.path)),
];
const first = needed(Object.keys(metafile.outputs).find((path) => metafile.outputs[path].entryPoint === 'src/app.jsx') ?? '');

const later = await laterWords('src', 'en');
for (const [path, { inputs }] of Object.entries(metafile.outputs))
  for (const source of first.includes(basename(path)) ? Object.keys(inputs).filter((x) => x.startsWith('src/')) : [])
    for (const [, key] of readFileSync(source, 'utf8').matchAll(/(?:\bt\(|title: |group: )'([\w.]+)'/g))
      if (key in later) throw new Error(`${source} is part of the first page, which does not load the text ${key}`);

/** @type {{ name: string, data: Uint8Array, packed: boolean }[]} */
const files = ['icon.svg', 'outage.svg'].map((name) => ({ name, data: readFileSync(`src/${name}`), packed: false }));
let page = readFileSync('src/index.html', 'utf8');
const sizes = { js: 0, css: 0, words: 0 };
for (const { path, contents } of outputFiles) {
  const name = basename(path),
    kind = name.endsWith('.css') ? 'css' : 'js';
  const whole = name === first[0] ? Buffer.concat([Buffer.from(NOTICE), contents]) : contents;
  const data = gzipSync(whole, { level: 9, memLevel: 6 }); // blocks of this size fit both texts and code
  if (name.startsWith('words.')) sizes.words = Math.max(sizes.words, data.length);
  else if (first.includes(name) || name.startsWith('app.')) sizes[kind] += data.length;
  files.push({ name, data, packed: true });
  if (name.startsWith('app.')) page = page.replace(`{${kind}}`, name);
}
// Without these hints a browser would learn of each file only from the one before.
const hints = [...new Set(first.slice(1))].map((name) => `<link rel="modulepreload" href="/assets/${name}">\n`);
page = page.replace('<body>', `${hints.join('')}<body>`);
const size = sizes.js + sizes.css + sizes.words;
if (process.env.V) console.log(sizes);
if (size > BUDGET) {
  console.error(`the first page loads ${size} bytes; the budget is ${BUDGET}`);
  process.exit(1);
}
files.push({ name: 'index.html', data: Buffer.from(page), packed: false });

/** @param {Uint8Array} data */
const bytes = (data) => [...data].join(',').replace(/(.{100,120}?,)/g, '$1\n');
const arrays = files.map((f, i) => `static const unsigned char file_${i}[] = {\n${bytes(f.data)}};\n`);
const rows = files.map(
  (f, i) => `\t{"${f.name}", "${TYPES[f.name.split('.').pop() ?? '']}", file_${i}, sizeof(file_${i}), ${f.packed}},\n`,
);
writeFileSync(
  process.argv[2],
  `/* Made by coordinator/web/build.mjs. */
#include "coordinator/api/pages/pages.h"

${arrays.join('')}
const struct web_file web_files[] = {
${rows.join('')}};
const size_t web_files_n = ${files.length};
`,
);
