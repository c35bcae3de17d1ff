import { formatBytes, safeInteger } from "@holdfast/base";
import type { PredictResponse } from "@holdfast/proto/fleet/v1/fleet";
import { formatCount, formatDuration } from "../../../lib/format.ts";
import type { Tone } from "./headline.ts";

/** A predicted effect, prepared for a dialog. */
export interface Prediction {
  readonly tone: Tone;
  readonly summary: string;
  /** Why the command would be refused; can be empty. */
  readonly refusal: string;
  /** Name and value, most important first. */
  readonly info: readonly (readonly [string, string])[];
  readonly filesLostExamples: readonly string[];
  /** Element n is the number of chunks with n live replicas. */
  readonly chunksByReplicas: readonly number[];
  readonly fills: readonly { readonly nodeId: number; readonly share: number }[];
}

const filesCountedMax = 10_000;

export function predictionFromWire(wire: PredictResponse): Prediction {
  const chunksByReplicas = wire.chunksByCopiesLeft.map(safeInteger);
  const filesLost = safeInteger(wire.filesLost);
  const bytesToCopy = safeInteger(wire.bytesToCopy);
  const isLossy = filesLost > 0 || (chunksByReplicas[0] ?? 0) > 0;
  const time = wire.repairMs === 0n ? "" : `, about ${formatDuration(safeInteger(wire.repairMs))}`;
  return {
    tone: isLossy ? "crit" : wire.isRepairable && wire.isWritable ? "ok" : "warn",
    summary: wire.summary,
    refusal: wire.refusal,
    info: [
      [
        "Files without a readable copy",
        filesLost === 0 ? "none" : `${formatCount(filesLost)}${filesLost >= filesCountedMax ? " or more" : ""}`,
      ],
      ["To copy", bytesToCopy === 0 ? "nothing" : `${formatBytes(bytesToCopy)}${time}`],
      ["All copies can be restored", wire.isRepairable ? "yes" : "no"],
      ["Writes go on", wire.isWritable ? "yes" : "no"],
    ],
    filesLostExamples: wire.filesLostExamples,
    chunksByReplicas,
    fills: wire.fills.map((fill) => ({
      nodeId: fill.nodeId,
      share: fill.capacityBytes === 0n ? 0 : Number(fill.usedBytes) / Number(fill.capacityBytes),
    })),
  };
}

/** For example "7 with none, 410 with 1". */
export function replicasText(chunksByReplicas: readonly number[]): string {
  const parts = chunksByReplicas
    .map((count, copies) => ({ count, copies }))
    .filter(({ count }) => count > 0)
    .map(({ count, copies }) => `${formatCount(count)} with ${copies === 0 ? "none" : copies}`);
  return parts.length === 0 ? "none" : parts.join(", ");
}
