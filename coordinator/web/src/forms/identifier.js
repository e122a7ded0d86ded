// SPDX-License-Identifier: MIT
// Derives the identifier of an object, which files and URLs use, from a name that a person has typed.

/** The shortest limit of any kind is 48, and a number may follow. */
const DERIVED_MAX = 40;

/**
 * A name without Latin letters gets the identifier FALLBACK, or else an empty one, for which the form has to ask. TAKEN are those in use.
 * A text that matches VALID is an identifier already, and stays as it is.
 * @typedef {{ fallback?: string, taken?: string[], valid?: RegExp }} Naming
 */

/** @param {string} text @param {Naming} naming */
export function identifierOf(text, { fallback, taken = [], valid = /^[a-z0-9][a-z0-9._-]{0,47}$/ }) {
  const latin = text.normalize('NFKD').toLowerCase().replace(/\p{M}/gu, '').replaceAll('ß', 'ss');
  const derived = (latin.match(/[a-z0-9]+/g) ?? []).join('-').slice(0, DERIVED_MAX).replace(/-$/, '');
  // The digits of a name such as 第1当番 would say nothing alone.
  const stem = valid.test(text) ? text : /[a-z]/.test(derived) ? derived : fallback && [fallback, derived].filter(Boolean).join('-');
  if (!stem) return '';
  const used = new Set(taken.map((name) => name.toLowerCase()));
  let name = stem;
  for (let n = 2; used.has(name.toLowerCase()); n++) name = `${stem}-${n}`;
  return name;
}

/** The members of a new object that is called TEXT. It needs no title if that is its identifier. @param {string} text @param {Naming} naming */
export function namesOf(text, naming) {
  const name = identifierOf(text, naming);
  return { name, title: text && text !== name ? text : undefined };
}
