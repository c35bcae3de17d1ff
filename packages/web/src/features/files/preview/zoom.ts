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
