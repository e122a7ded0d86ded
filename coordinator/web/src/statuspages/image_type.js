// SPDX-License-Identifier: MIT

/** The first bytes of the images that a page accepts. */
const SIGNATURES = { 'image/png': /^\x89PNG/, 'image/jpeg': /^\xff\xd8\xff/, 'image/gif': /^GIF8/, 'image/webp': /^RIFF.{4}WEBP/s };

/** The browser derives the type of a file from its name, but the coordinator from its content. @param {string} bytes one in each character */
export const imageType = (bytes) => Object.entries(SIGNATURES).find(([, signature]) => signature.test(bytes))?.[0];
