// SPDX-License-Identifier: MIT
// usage: node rules.mjs FOLDER    tests rules of the dashboard, whose sources are in FOLDER, that need no browser.
import { deepEqual } from 'node:assert/strict';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** @type {(file: string) => Promise<any>} */
const load = (file) => import(pathToFileURL(`${resolve(process.argv[2])}/${file}`).href);

const { unitsOf } = await load('history.js');
for (const [limits, units] of [
  ['1d to 366d', 'd'],
  ['1m to 1d', 'm h d'],
  ['0s to 10m', 's m'],
  ['100ms to 1m', 'ms s m'],
  ['30s to 1d', 's m h d'],
])
  deepEqual(unitsOf(`A length. (a duration from ${limits})`).join(' '), units, limits);
deepEqual(unitsOf(undefined), undefined);

const { distinctReasons } = await load('home/reasons.js');
for (const [first, alike, other] of [
  ['status 503 from https://a.example/', 'status 503 from https://b.example/x', 'status 404 from https://c.example/'],
  ['48 % of requests failed: status 502', '51 % of requests failed: status 502', '48 % of requests failed: status 500'],
])
  deepEqual(distinctReasons([first, '', alike, other]), [first, other]);

const { placesOf } = await load('alert/places.js');
/** A vote for each letter of STATES: d is down, u is up, and s is slow. @param {string} states */
const votes = (states) => [...states].map((state, region) => ({ region, state, crossed: state === 's' ? { slow: 'warning' } : undefined }));
/** @type {[string, string, string | undefined, boolean, number[]][]} */
const alerts = [
  ['down', 'ddu', 'ddd', false, [0, 1, 2]],
  ['slow', 'ssu', 'sss', false, [0, 1, 2]],
  ['slow', 'ssu', 'dss', false, [1, 2]],
  ['slow', 'ssu', 'uuu', false, [0, 1]],
  ['slow', 'ssu', undefined, false, [0, 1]],
  ['slow', 'ssu', 'sss', true, [0, 1]],
];
for (const [kind, stored, present, isClosed, regions] of alerts) {
  const alert = { kind, votes: votes(stored), closed_at: isClosed ? '2026-01-01T00:00:00Z' : null };
  const { affected } = placesOf(alert, present && votes(present), (/** @type {{ state: string }} */ v) => v.state !== 'u');
  deepEqual(
    affected.map((/** @type {{ region: number }} */ v) => v.region),
    regions,
    `${kind}: ${stored}, now ${present}`,
  );
}

const { identifierOf } = await load('forms/identifier.js');
deepEqual(
  ['São Paulo', '椿電機', '第1当番'].map((text) => identifierOf(text, {})),
  ['sao-paulo', '', ''],
);

Object.assign(globalThis, { location: new URL('http://localhost/?lang=en') });
const { TIME_OF_DAY, fromText } = await load('forms/schemas.js');
const time = { type: 'string', format: TIME_OF_DAY },
  percent = { type: ['string', 'number'], pattern: '%$' };
for (const [schema, typed, value] of [
  [time, '3:00', '03:00'],
  [time, '１８：３０', '18:30'],
  [time, '3:0', '3:0'],
  [percent, '９９．５', 99.5],
  [percent, '９９．５％', '99.5%'],
  [{ type: 'integer' }, '５', 5],
  [{ oneOf: [{ type: 'integer' }, { type: 'array' }] }, '２００，３０１', [200, 301]],
  [{ type: 'string' }, '９ 3:00', '９ 3:00'],
  [{ type: ['string', 'number', 'boolean'] }, '１２３', '１２３'],
])
  deepEqual(fromText(schema, typed), value, typed);
