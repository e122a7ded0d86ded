// SPDX-License-Identifier: MIT
// What the pages call a seat: a region if each seat is one, and otherwise a location. proto/seat_noun.h has the same rule.
import { t } from '../i18n.js';

/** @typedef {{ seat?: number, region?: string | null }[]} Votes */

/** Votes that do not name their seats count as regions. @param {Votes} [votes] */
const nounOf = (votes = []) =>
  votes.every((a) => a.seat === undefined || votes.every((b) => (a.seat === b.seat) === (a.region === b.region))) ? 'region' : 'location';

/** The value `unit` of a text. @param {Votes} [votes] */
export const unitOf = (votes) => t(`unit_${nounOf(votes)}`);
