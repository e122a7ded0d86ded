// SPDX-License-Identifier: MIT
// usage: node texts.mjs FOLDER    tries what the dashboard, whose sources are in FOLDER, reads from pasted texts, and writes for spreadsheets.
import { deepEqual } from 'node:assert/strict';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** @type {(file: string) => Promise<any>} */
const load = (file) => import(pathToFileURL(`${resolve(process.argv[2])}/${file}`).href);
const { asType, textOf } = await load('targets.js');
const { csv } = await load('csv.js');

for (const [text, type, target] of [
  ['https://ann@a.example/x?y', 'tls', 'a.example'],
  ['http://a.example/x', 'tcp', 'a.example:80'],
  ['http://a.example:81/x', 'websocket', 'ws://a.example:81/x'],
  ['a.example', 'http', 'https://a.example/'],
  ['a.example:8080', 'http', 'http://a.example:8080/'],
  ['a.example:8443', 'http', 'https://a.example:8443/'],
  ['https://a.example:8080/', 'redirect', 'https://a.example:8080/'],
  ['30 3 * * *', 'http', '30 3 * * *'],
  ['a.example:25', 'dns', 'a.example'],
  ['2001:db8::1', 'http', 'https://[2001:db8::1]/'],
  ['[2001:db8::1]:25', 'ping', '2001:db8::1'],
])
  deepEqual(asType(text, type), target, `${text} as ${type}`);

for (const [html, text] of [
  ['<!doctype html><title>Shop &amp; more</title><h1>x</h1>', 'Shop &amp; more'],
  ['<script>var a = 1</script><p>Welcome to us</p>', 'Welcome to us'],
  ['plain words', 'plain words'],
  ['<script>var a', ''],
  ['', ''],
])
  deepEqual(textOf(html), text, html);

const { keywordOf } = await load('editor/options.js');
for (const [text, keyword] of [
  ['Shop &amp; more', 'Shop &amp; more'],
  ['Queue (213 waiting)', 'waiting'],
  ['Release v1.2.3-rc1 of 2027-01-05', 'Release'],
  ['注文一覧（３件）', '注文一覧'],
  ['{"time": 1798400881.62, "status": "ok"}', '"status": "ok"'],
  ['{"id":"a1","healthy":true}', '"healthy":true'],
  ['{"time": 1}', ''],
  ['12:30', ''],
  ['', ''],
])
  deepEqual(keywordOf(text), keyword, text);

const seconds = { up: 1, degraded: 2, down: 3, down_unseen: 4, undetermined: 5, maintenance: 6, paused: 7, not_watched: 8, excluded: 9 };
const item = { organization: 'acme', time_zone: 'UTC', from: 'f', to: 't', monitors: 1, available: null, observed: 99.5, removed_at: null };
for (const [name, written] of [
  ['予約', '"予約"'],
  ['a"b', '"a""b"'],
  [null, ''],
  ['0123', '"=""0123"""'],
  ['１２', '"=""１２"""'],
  ['True', '"=""True"""'],
  ['="&A', '"=""=""""&A"""'],
  ['=a\nb', '"\'=a\nb"'],
  [`=${'a'.repeat(255)}`, `"'=${'a'.repeat(255)}"`],
]) {
  const [head, line] = csv([{ ...item, name, seconds }]).split('\r\n');
  deepEqual(
    [head.slice(0, 19), line],
    ['\ufefforganization,name,', `"acme",${written},"UTC","f","t",1,,99.5,1,2,3,4,5,6,7,8,9,`],
    String(name),
  );
}
