/**
 * A colour space that a video or image identifies by number rather than by a colour profile (ITU-T H.273, tables 2 and
 * 3). ffmpeg, Sharp and libheif do not convert these colour spaces, so the picture would look pale without the
 * conversion in this module.
 */
export interface ColourSpace {
  readonly primaries: number;
  readonly transfer: number;
}

/** The numbers of colour primaries. */
const [bt2020, displayP3] = [9, 12];
/** The numbers of the two HDR transfer functions: perceptual quantizer and hybrid log-gamma. */
const [pq, hlg] = [16, 18];
/** The number of both the primaries and the transfer function of BT.709, which need no conversion. */
const bt709 = 1;

/** Three rows of three numbers. */
type Matrix = readonly [number, number, number, number, number, number, number, number, number];
const identityMatrix: Matrix = [1, 0, 0, 0, 1, 0, 0, 0, 1];

/** The matrices that convert linear light to linear sRGB, row by row. Source: ITU-R BT.2407, 2.2; CSS Color 4. */
const matrixByPrimaries: Readonly<Record<number, Matrix>> = {
  [bt2020]: [1.6605, -0.5876, -0.0728, -0.1246, 1.1329, -0.0083, -0.0182, -0.1006, 1.1187],
  [displayP3]: [1.2249, -0.2249, 0, -0.0421, 1.0421, 0, -0.0196, -0.0786, 1.0983],
};

/** The luminance of white paper in HDR, in cd/m². Source: ITU-R BT.2408. */
const referenceWhite = 203;
/** In HDR, values above this fraction of white are compressed, so that highlights keep their detail. */
const knee = 0.75;

/** Whether the values differ visibly from sRGB. */
export function needsConversion({ primaries, transfer }: ColourSpace): boolean {
  return primaries in matrixByPrimaries || transfer === pq || transfer === hlg;
}

/** Reads the `colr` box of AVIF and HEIF, or the `cICP` chunk of PNG. `head` is the start of the file as Latin-1. */
export function namedColourSpace(head: string): ColourSpace | undefined {
  const [, primaries, transfer] =
    (head.startsWith("\x89PNG") ? /\0{3}.cICP(.)(.)/s : /colrnclx\0(.)\0(.)/s).exec(head) ?? [];
  if (primaries === undefined || transfer === undefined) return undefined;
  return { primaries: primaries.charCodeAt(0), transfer: transfer.charCodeAt(0) };
}

/** Reads the colour space from the log of ffmpeg's `showinfo` filter. */
export function loggedColourSpace(log: string): ColourSpace {
  const [, primaries = "", transfer = ""] = /color_primaries:(\S+) color_trc:(\S+)/.exec(log) ?? [];
  const numbers: Readonly<Record<string, number>> = { bt2020, smpte432: displayP3, smpte2084: pq, "arib-std-b67": hlg };
  return { primaries: numbers[primaries] ?? bt709, transfer: numbers[transfer] ?? bt709 };
}

/** Converts pixels of four bytes (RGBA) to sRGB, in place. */
export function convertToSrgb(pixels: Uint8Array, space: ColourSpace): void {
  if (!needsConversion(space)) return;
  const isHdr = space.transfer === pq || space.transfer === hlg;
  const light = Float32Array.from({ length: 256 }, (_, value) => lightOf(value / 255, space.transfer));
  const steps = 4095;
  const values = Uint8Array.from({ length: steps + 1 }, (_, step) => Math.round(255 * srgbOf(step / steps)));
  const [rr, rg, rb, gr, gg, gb, br, bg, bb] = matrixByPrimaries[space.primaries] ?? identityMatrix;
  const valueOf = (linear: number): number => values[Math.round(Math.min(Math.max(linear, 0), 1) * steps)] ?? 0;
  for (let at = 0; at < pixels.length; at += 4) {
    const r = light[pixels[at] ?? 0] ?? 0;
    const g = light[pixels[at + 1] ?? 0] ?? 0;
    const b = light[pixels[at + 2] ?? 0] ?? 0;
    const red = rr * r + rg * g + rb * b;
    const green = gr * r + gg * g + gb * b;
    const blue = br * r + bg * g + bb * b;
    // Scaling all three components by one factor preserves the hue.
    const excess = isHdr ? Math.max(red, green, blue) - knee : 0;
    const factor = excess > 0 ? (knee + ((1 - knee) * excess) / (excess + 1 - knee)) / (knee + excess) : 1;
    pixels[at] = valueOf(red * factor);
    pixels[at + 1] = valueOf(green * factor);
    pixels[at + 2] = valueOf(blue * factor);
  }
}

/**
 * Converts a signal from 0 to 1 to linear light, where white is 1. Source: ITU-R BT.2100, tables 4 and 5; IEC
 * 61966-2-1.
 */
function lightOf(signal: number, transfer: number): number {
  if (transfer === pq) {
    const root = signal ** (1 / 78.84375);
    return (10_000 / referenceWhite) * (Math.max(root - 0.8359375, 0) / (18.8515625 - 18.6875 * root)) ** 6.277395;
  }
  if (transfer === hlg) {
    const scene = signal <= 0.5 ? signal ** 2 / 3 : (Math.exp((signal - 0.55991073) / 0.17883277) + 0.28466892) / 12;
    // This conversion assumes a display of 1,000 cd/m². The gamma is applied to each component, as ffmpeg's `zscale`
    // does.
    return (1000 / referenceWhite) * scene ** 1.2;
  }
  return signal <= 0.04045 ? signal / 12.92 : ((signal + 0.055) / 1.055) ** 2.4;
}

function srgbOf(light: number): number {
  return light <= 0.0031308 ? 12.92 * light : 1.055 * light ** (1 / 2.4) - 0.055;
}
