import { expect, test } from "vitest";
import { fitted, movedBy, zoomedBy } from "./zoom.ts";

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
