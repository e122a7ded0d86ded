// SPDX-License-Identifier: MIT
// Reads a list of Adaptive Cards from standard input, and prints for each one the errors that Microsoft's library finds.
const { readFileSync } = require("node:fs");
// The main module of the package has imports that only a bundler resolves.
const { AdaptiveCard, SerializationContext } = require("adaptivecards/dist/adaptivecards.js");

/**
 * @param {object} document
 * @returns {string[]}
 */
function errorsOf(document) {
  const card = new AdaptiveCard();
  const context = new SerializationContext();
  card.parse(document, context);
  const parsing = Array.from({ length: context.eventCount }, (_, i) => context.getEventAt(i));
  return [...parsing, ...card.validateProperties().validationEvents].map((event) => event.message);
}

console.log(JSON.stringify(JSON.parse(readFileSync(0, "utf8")).map(errorsOf)));
