import { DrillKind } from "@holdfast/proto/fleet/v1/fleet";

const kinds = new Map([
  ["stop", DrillKind.STOP],
  ["partition", DrillKind.PARTITION],
  ["slow", DrillKind.SLOW],
  ["corrupt", DrillKind.CORRUPT],
]);

/** Converts a drill's name in the log to `holdfast.fleet.v1.DrillKind`. */
export function drillKindToWire(name: string): DrillKind {
  return kinds.get(name) ?? DrillKind.UNSPECIFIED;
}
