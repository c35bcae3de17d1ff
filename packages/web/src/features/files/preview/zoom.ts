/**
 * The position of an image in its container. At scale 1 the image fits the container. `x` and `y` are the offset from
 * the centre in pixels.
 */
export interface Zoom {
  readonly scale: number;
  readonly x: number;
  readonly y: number;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Sizes in CSS pixels. */
export interface Fit {
  /** The size of the image at scale 1. */
  readonly picture: Point;
  readonly container: Point;
  /** The scale at which the image has its actual size. */
  readonly realScale: number;
}

export const fitted: Zoom = { scale: 1, x: 0, y: 0 };

const origin: Point = { x: 0, y: 0 };

/** Changes the scale so that the point `at`, relative to the centre, does not move. The scale never falls below 1. */
export function zoomedBy(zoom: Zoom, factor: number, fit: Fit, at: Point = origin): Zoom {
  const scaleMax = Math.max(16, 4 * fit.realScale);
  const scale = Math.min(scaleMax, zoom.scale * factor);
  // Rounding errors must not leave the image slightly enlarged.
  if (scale <= 1.01) return fitted;
  const ratio = scale / zoom.scale;
  return movedBy({ scale, x: at.x - (at.x - zoom.x) * ratio, y: at.y - (at.y - zoom.y) * ratio }, origin, fit);
}

/** Pans an enlarged image, but not beyond its edges. */
export function movedBy(zoom: Zoom, by: Point, { picture, container }: Fit): Zoom {
  const along = (axis: "x" | "y") => {
    const reach = (picture[axis] * zoom.scale - container[axis]) / 2;
    return reach <= 0 ? 0 : Math.max(-reach, Math.min(reach, zoom[axis] + by[axis]));
  };
  return { scale: zoom.scale, x: along("x"), y: along("y") };
}

/** Returns the point of the image that is in the centre of the container, as fractions of the image's size. */
export function centreOf({ scale, x, y }: Zoom, { picture }: Fit): Point {
  return { x: 0.5 - x / (Math.max(1, picture.x) * scale), y: 0.5 - y / (Math.max(1, picture.y) * scale) };
}

/** How far from the container's edge a point must be to count as visible. */
const edgePx = 24;

/** Pans an enlarged image to centre a point, unless it is already visible. `point` is given as in `centreOf`. */
export function revealed(zoom: Zoom, point: Point, fit: Fit): Zoom {
  const along = (axis: "x" | "y") => {
    const fromCentre = zoom[axis] + (point[axis] - 0.5) * fit.picture[axis] * zoom.scale;
    return Math.abs(fromCentre) > fit.container[axis] / 2 - edgePx ? -fromCentre : 0;
  };
  return movedBy(zoom, { x: along("x"), y: along("y") }, fit);
}
