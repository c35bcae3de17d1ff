import { must } from "@holdfast/base";
import type { Locator, Page } from "playwright-core";

/** Returns a small image of 600 × 400 pixels. */
export function logoSvg(colour: string): Buffer {
  const shapes = `<path d="M0 0h600v400H0z" fill="ivory"/><circle cx="300" cy="200" r="120" fill="${colour}"/>`;
  return Buffer.from(
    `<svg xmlns="http://www.w3.org/2000/svg" width="600" height="400" viewBox="0 0 600 400">${shapes}</svg>`,
  );
}

/** The comments panel. */
export function commentsOf(page: Page): Locator {
  return page.getByRole("complementary", { name: "Comments" });
}

/** Measures where a pin is drawn, in whole percent of the width and the height of the image or another surface. */
export async function pinPlace(
  page: Page,
  pin: Locator,
  surface = page.getByRole("img", { name: /\.svg$/ }),
): Promise<[x: number, y: number]> {
  const mark = must(await pin.boundingBox(), "the pin is visible");
  const image = must(await surface.boundingBox(), "the image is visible");
  return [
    Math.round((100 * (mark.x + mark.width / 2 - image.x)) / image.width),
    Math.round((100 * (mark.y + mark.height / 2 - image.y)) / image.height),
  ];
}
