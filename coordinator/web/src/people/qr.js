// SPDX-License-Identifier: MIT
import { generate } from 'lean-qr/nano';

const QUIET_ZONE = 4; // modules, as ISO/IEC 18004 asks

/** The QR code of TEXT as attributes of an SVG. @param {string} text */
export function qrCode(text) {
  const code = generate(text),
    side = code.size + 2 * QUIET_ZONE;
  let path = '';
  for (let y = 0; y < code.size; y++)
    for (let x = 0; x < code.size; x++) if (code.get(x, y)) path += `M${x + QUIET_ZONE} ${y + QUIET_ZONE}h1v1h-1z`;
  return { box: `0 0 ${side} ${side}`, path };
}
