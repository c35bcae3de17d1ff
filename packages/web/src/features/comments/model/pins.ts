import type { CommentPin } from "@holdfast/proto/model/v1/comment";
import { t } from "../../../lib/i18n.ts";
import { formatPlayingTime } from "../../files/model/playing-time.ts";

/** A point in an image or on a page, as fractions of its width and height in the orientation in which it opens. */
export interface PointPin {
  readonly kind: "point";
  readonly x: number;
  readonly y: number;
  readonly page?: number;
}

/** The place in a file that a comment is about. */
export type Pin =
  | PointPin
  | { readonly kind: "page"; readonly page: number }
  | { readonly kind: "time"; readonly timeMs: number };

type WirePin = Partial<Pick<CommentPin, "x" | "y" | "page" | "timeMs">>;

/** Converts a pin from the protocol. */
export function pinFromWire({ x, y, page, timeMs }: WirePin = {}): Pin | undefined {
  if (timeMs !== undefined) return { kind: "time", timeMs };
  if (x !== undefined && y !== undefined) return { kind: "point", x, y, ...(page !== undefined && { page }) };
  return page === undefined ? undefined : { kind: "page", page };
}

/** Converts a pin to the fields of `CommentPin`. */
export function pinToWire({ kind: _kind, ...fields }: Pin): WirePin {
  return fields;
}

/** Returns the pin for a point. A point outside the image is moved to the nearest edge. */
export function pointPin(x: number, y: number): PointPin {
  const inside = (fraction: number) => Math.max(0, Math.min(1, fraction));
  return { kind: "point", x: inside(x), y: inside(y) };
}

/** Describes a pin in words, such as "Page 3" or "1:24". */
export function describePin(pin: Pin): string {
  switch (pin.kind) {
    case "point":
      return t("{x, number, percent} from the left, {y, number, percent} from the top", { x: pin.x, y: pin.y });
    case "page":
      return t("Page {page, number}", { page: pin.page });
    case "time":
      // Players round the time down.
      return formatPlayingTime(pin.timeMs - (pin.timeMs % 1000));
  }
}
