/** Converts between pins, which refer to the page before the user rotated it, and places in the frame. */
import { pointPin, type PointPin } from "../../../comments/model/pins.ts";
import type { PageLayout, PagePoint } from "./messages.ts";

/** Returns where a point is after its page has been rotated by a number of clockwise quarter turns. */
export function rotatePoint({ x, y }: PagePoint, turnCount: number): PagePoint {
  return turnCount % 4 === 0 ? { x, y } : rotatePoint({ x: 1 - y, y: x }, turnCount - 1);
}

/** Returns the pin for a point on the rotated page. */
export function pinAt({ turnCount }: PageLayout, page: number, point: PagePoint): PointPin {
  const { x, y } = rotatePoint(point, 4 - turnCount);
  return { ...pointPin(x, y), page };
}

/** Returns the place of a pin in the frame, in pixels, or undefined if its page is not visible. */
export function placeOfPin({ boxes, turnCount }: PageLayout, pin: PointPin): { left: number; top: number } | undefined {
  const box = boxes.find(({ page }) => page === pin.page);
  const { x, y } = rotatePoint(pin, turnCount);
  return box && { left: box.left + x * box.width, top: box.top + y * box.height };
}

/** Returns the pin on a page that is nearest to a place in the frame, or undefined if the page is not visible. */
export function pinNear(
  layout: PageLayout,
  page: number | undefined,
  leftPx: number,
  topPx: number,
): PointPin | undefined {
  const box = layout.boxes.find((one) => one.page === page);
  return box && pinAt(layout, box.page, { x: (leftPx - box.left) / box.width, y: (topPx - box.top) / box.height });
}
