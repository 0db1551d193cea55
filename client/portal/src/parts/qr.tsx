// SPDX-License-Identifier: Apache-2.0
import type { Bitmap2D } from "lean-qr/nano";

/** A QR code, black on white: one path, a module being one unit. Scanners need the free edge of four. */
export function Qr({ code, label }: { code: Bitmap2D; label: string }) {
  let path = "";
  for (let y = 0; y < code.size; y++) {
    for (let x = 0; x < code.size; x++) if (code.get(x, y)) path += `M${x} ${y}h1v1h-1z`;
  }
  return (
    <svg class="qr" viewBox={`-4 -4 ${code.size + 8} ${code.size + 8}`} role="img" aria-label={label} shape-rendering="crispEdges">
      <path d={path} />
    </svg>
  );
}
