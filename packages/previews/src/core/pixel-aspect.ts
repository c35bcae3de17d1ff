import type { BytePlan } from "./byte-plan.ts";
import { textAt, viewOf } from "./bytes.ts";
import { numbersOf, readTiffDirectories } from "./tiff-directories.ts";

const [xResolutionTag, yResolutionTag] = [282, 283];

/**
 * Returns an image's pixel aspect ratio, which is the width of a pixel divided by its height. The ratio differs from 1
 * in faxes and video stills. Source: TIFF 6.0, "XResolution"; JFIF 1.02; PNG, "pHYs"; BMP, "biXPelsPerMeter".
 */
export function* readPixelAspect(): BytePlan<number> {
  const head = viewOf(yield { offsetBytes: 0, lengthBytes: 65_536 });
  if (head.byteLength < 46) return 1;
  if (textAt(head, 6) === "JFIF") return aspectOf(head.getUint16(14), head.getUint16(16));
  if (textAt(head, 0).startsWith("BM") && head.getUint32(14, true) >= 40)
    return aspectOf(head.getUint32(38, true), head.getUint32(42, true));
  if (/^(II|MM)/.test(textAt(head, 0))) {
    const [first] = yield* readTiffDirectories();
    const [across, down] = [xResolutionTag, yResolutionTag].map((tag) =>
      first === undefined ? undefined : numbersOf(first, tag)[0],
    );
    return aspectOf(across ?? 1, down ?? across ?? 1);
  }
  for (let at = 8; textAt(head, 0) === "\x89PNG" && at + 16 <= head.byteLength; at += 12 + head.getUint32(at))
    if (textAt(head, at + 4) === "pHYs") return aspectOf(head.getUint32(at + 8), head.getUint32(at + 12));
  return 1;
}

/**
 * Derives the aspect ratio from the pixels per unit. Some applications write invalid values there, so an implausible
 * ratio is treated as square.
 */
function aspectOf(across: number, down: number): number {
  const aspect = down / across;
  return aspect >= 0.4 && aspect <= 2.5 && Math.abs(aspect - 1) > 0.02 ? aspect : 1;
}
