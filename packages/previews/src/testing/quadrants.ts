import { must } from "@holdfast/base";
import sharp, { type Sharp } from "sharp";

/** Colours of the test image: top left, top right, bottom left, bottom right. */
export const quadrantColours = ["red", "green", "blue", "yellow"] as const;

type Colour = (typeof quadrantColours)[number];

/** All of these colours can be represented in CMYK. */
const rgbByColour: Readonly<Record<Colour, readonly [number, number, number]>> = {
  red: [220, 30, 30],
  green: [30, 160, 60],
  blue: [40, 70, 140],
  yellow: [230, 215, 60],
};

/** An image on which rotation, mirroring and wrong colours are visible. */
export function quadrants(widthPx: number, heightPx: number): Sharp {
  const quarter = { width: Math.floor(widthPx / 2), height: Math.floor(heightPx / 2) };
  return sharp({ create: { width: widthPx, height: heightPx, channels: 3, background: "black" } }).composite(
    quadrantColours.map((colour, index) => {
      const [r, g, b] = rgbByColour[colour];
      return {
        input: { create: { ...quarter, channels: 3, background: { r, g, b } } },
        left: (index % 2) * quarter.width,
        top: Math.floor(index / 2) * quarter.height,
      };
    }),
  );
}

/**
 * Returns an image's size and the colour at the centre of each quadrant. Known colours are returned by name, and other
 * colours as values.
 */
export async function seen(
  picture: Uint8Array,
): Promise<{ readonly format: string | undefined; readonly size: string; readonly colours: readonly string[] }> {
  const { format } = await sharp(picture).metadata();
  const { data, info } = await sharp(picture)
    .removeAlpha()
    .toColourspace("srgb")
    .raw()
    .toBuffer({ resolveWithObject: true });
  const at = (x: number, y: number): string => {
    const offset = (Math.floor(y * info.height) * info.width + Math.floor(x * info.width)) * info.channels;
    return nameOf([...data.subarray(offset, offset + 3)]);
  };
  const colours = [at(0.25, 0.25), at(0.75, 0.25), at(0.25, 0.75), at(0.75, 0.75)];
  return { format, size: `${info.width}x${info.height}`, colours };
}

const toleranceMax = 24;

function nameOf(rgb: readonly number[]): string {
  const found = quadrantColours.find((colour) =>
    rgbByColour[colour].every(
      (value, channel) => Math.abs(value - must(rgb[channel], "a pixel has three channels")) <= toleranceMax,
    ),
  );
  return found ?? rgb.join(",");
}
