import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { flag, record, uint } from "../../store/value-codec.ts";

/** The settings of the conversion between replicas and stripes. */
export interface ConversionRow {
  readonly isPaused: boolean;
  /** The chunks up to this id are converted without the usual delay. */
  readonly immediateThroughChunkId: number;
  /** The leader time at which an administrator last asked for that, or 0. */
  readonly immediateAtMs: number;
}

/** The table's only row is missing until the settings change, so use `readConversion` to read it. */
export const conversionTable = defineTable({
  name: "conversion",
  tag: 0x82,
  keyParts: [],
  value: record<ConversionRow>({ isPaused: flag, immediateThroughChunkId: uint, immediateAtMs: uint }),
});

/** Returns the current settings of the conversion. */
export function readConversion(tables: TableReader): ConversionRow {
  return tables.get(conversionTable, []) ?? { isPaused: false, immediateThroughChunkId: 0, immediateAtMs: 0 };
}

/** An index of the sealed stripes that contain deleted chunks. The key is `StripeRow.dueAtMs` and the stripe id. */
export const dueStripeTable = defineTable({
  name: "dueStripe",
  tag: 0x83,
  keyParts: [idPart, idPart],
  value: record<object>({}),
});

/** An index of the stripes that are being dissolved. */
export const dissolvingTable = defineTable({
  name: "dissolving",
  tag: 0x84,
  keyParts: [idPart],
  value: record<object>({}),
});
