import { concatBytes } from "@holdfast/base";
import { viewOf } from "./bytes.ts";

const packetBytes = 188;
const ticksPerSecond = 90_000;

/** The tracks to cut, by their packet ids, and the times between which their frames are kept. `toS` is exclusive. */
export interface Cut {
  readonly packetIds: readonly number[];
  readonly fromS: number;
  readonly toS: number;
}

/**
 * Cuts an MPEG transport stream that has one frame in each PES packet. Frames are not stored in the order in which they
 * are shown, so a frame counts at the latest time seen so far. Consecutive cuts then have no gaps or overlaps.
 * Source: ISO/IEC 13818-1, 2.4.3.2 and 2.4.3.6.
 */
export function cutTransportStream(stream: Uint8Array, { packetIds, fromS, toS }: Cut): Uint8Array {
  const view = viewOf(stream);
  const latestS = new Map(packetIds.map((id) => [id, 0]));
  const kept: Uint8Array[] = [];
  for (let at = 0; at + packetBytes <= stream.length; at += packetBytes) {
    const header = view.getUint32(at);
    const [id, startsFrame, hasAdaptationField] = [(header >> 8) & 0x1f_ff, header & 0x40_00_00, header & 0x20];
    let timeS = latestS.get(id);
    if (timeS !== undefined && startsFrame !== 0) {
      const payloadAt = at + 4 + (hasAdaptationField === 0 ? 0 : 1 + view.getUint8(at + 4));
      timeS = Math.max(timeS, presentationTicksAt(view, payloadAt) / ticksPerSecond);
      latestS.set(id, timeS);
    }
    if (timeS === undefined || (timeS >= fromS && timeS < toS)) kept.push(stream.subarray(at, at + packetBytes));
  }
  return concatBytes(kept);
}

/** Returns the time in a PES header, or 0 if it has none. Its 33 bits are in three groups that end with a marker bit. */
function presentationTicksAt(view: DataView, at: number): number {
  if (view.getUint8(at + 7) < 0x80) return 0;
  const [high, middle, low] = [view.getUint8(at + 9) & 0xf, view.getUint16(at + 10), view.getUint16(at + 12)];
  return (high >> 1) * 2 ** 30 + (middle >> 1) * 2 ** 15 + (low >> 1);
}
