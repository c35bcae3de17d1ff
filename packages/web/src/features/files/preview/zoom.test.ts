import { expect, test } from "vitest";
import { centreOf, revealed, fitted, movedBy, zoomedBy } from "./zoom.ts";

const container = { x: 800, y: 600 };
const photo = { picture: container, container, realScale: 5 };

test("the point under the pointer stays where it is", () => {
  const at = { x: 100, y: -40 };
  const zoom = zoomedBy(zoomedBy(fitted, 2, photo, at), 1.5, photo, at);
  // A point p of the picture is drawn at p * scale + offset. Before zooming, the point under the pointer was `at`.
  expect(at.x * zoom.scale + zoom.x).toBeCloseTo(at.x);
  expect(at.y * zoom.scale + zoom.y).toBeCloseTo(at.y);
});

test("zooming out stops when the whole image fits, and the image then cannot be dragged", () => {
  expect(zoomedBy(zoomedBy(fitted, 1.5, photo, { x: 50, y: 50 }), 1 / 1.5, photo)).toEqual(fitted);
  expect(movedBy(fitted, { x: 10, y: 10 }, photo)).toEqual(fitted);
});

test("a tall image can be zoomed to its actual size and dragged only as far as its edge", () => {
  const long = { picture: { x: 12, y: 600 }, container, realScale: 50 };
  expect(movedBy(zoomedBy(fitted, 50, long), { x: 99, y: 99_999 }, long)).toEqual({ scale: 50, x: 0, y: 14_700 });
});

test("a pin outside the visible part of an enlarged image is brought to the centre, and a visible pin stays put", () => {
  const square = { picture: { x: 400, y: 400 }, container: { x: 400, y: 400 }, realScale: 4 };
  const enlarged = { scale: 4, x: 0, y: 0 };
  expect(revealed(enlarged, { x: 0.55, y: 0.45 }, square)).toEqual(enlarged);
  expect(centreOf(revealed(enlarged, { x: 0.75, y: 0.25 }, square), square)).toEqual({ x: 0.75, y: 0.25 });
  expect(revealed(enlarged, { x: 1, y: 0.5 }, square)).toEqual({ scale: 4, x: -600, y: 0 });
});
