/**
 * The Reed-Solomon code of stripes. A stripe's members are numbered from 0, with the data chunks first. The first
 * parity chunk (P) is the XOR of the data chunks. The second (Q) is the XOR of 2^i times data chunk i, in GF(2^8) with
 * the polynomial 0x11d. Shorter chunks are padded with zeros.
 *
 * This is the code of RAID 6 (H. Peter Anvin, "The mathematics of RAID-6"), and equals the first two rows of
 * `gf_gen_rs_matrix` in Intel ISA-L. It must not be extended with further rows, because some failures could then not be
 * decoded.
 */
import { assert, must } from "../assert.ts";
import type { StripeShape } from "../storage-class.ts";
import { addTerm, multiply } from "./weighted-sum.mjs";

/** Says which members to compute from which other members. */
export interface Coding {
  readonly shape: StripeShape;
  /** The numbers of the members that are read. There must be exactly as many as the stripe has data chunks. */
  readonly sources: readonly number[];
  /** The numbers of the members to compute. They can be data chunks or parity chunks. */
  readonly targets: readonly number[];
  /** The number of bytes to compute for each target. */
  readonly lengthBytes: number;
}

/**
 * Computes members of a stripe from other members. Every member is a weighted sum of the sources, so the same
 * calculation creates parity and recovers lost chunks, and the sources can arrive in pieces and in any order.
 */
export class StripeCoder {
  /** The bytes of each target. They are complete once every byte of every source has been added exactly once. */
  readonly results: readonly Uint8Array[];
  readonly #sources: readonly number[];
  /** For each target, the weight of each source. */
  readonly #weights: readonly (readonly number[])[];

  constructor({ shape, sources, targets, lengthBytes }: Coding) {
    assert(new Set(sources).size === shape.dataCount, "there are as many sources as data chunks");
    this.#sources = sources;
    this.#weights = targets.map((target) => weightsOf(shape, sources, target));
    this.results = targets.map(() => new Uint8Array(lengthBytes));
  }

  /** Adds the bytes that a source has at an offset. Bytes beyond the length of the results are ignored. */
  add(source: number, offsetBytes: number, bytes: Uint8Array): void {
    const position = this.#sources.indexOf(source);
    for (const [target, result] of this.results.entries()) {
      const weight = must(this.#weights[target]?.[position], "only sources are added");
      addTerm(result, { offsetBytes, bytes, weight });
    }
  }
}

/** Returns the weights with which the sources add up to the target, using Gauss-Jordan elimination. */
export function weightsOf({ dataCount }: StripeShape, sources: readonly number[], target: number): readonly number[] {
  const shareOf = (member: number, dataChunk: number): number =>
    member < dataCount ? Number(member === dataChunk) : member === dataCount ? 1 : 2 ** dataChunk;
  // There is one equation for each data chunk: its weighted shares in the sources equal its share in the target.
  let open = sources.map((_, dataChunk) => [...sources, target].map((member) => shareOf(member, dataChunk)));
  let solved: number[][] = [];
  for (const column of sources.keys()) {
    const pivot = must(
      open.find((row) => row[column] !== 0),
      "any members can replace the data chunks",
    );
    const scale = invert(pivot[column] ?? 0);
    const unit = pivot.map((value) => multiply(value, scale));
    const eliminate = (row: readonly number[]): number[] =>
      row.map((value, at) => value ^ multiply(unit[at] ?? 0, row[column] ?? 0));
    open = open.filter((row) => row !== pivot).map(eliminate);
    solved = [...solved.map(eliminate), unit];
  }
  return solved.map((row) => row[dataCount] ?? 0);
}

function invert(value: number): number {
  let inverse = 1;
  while (multiply(value, inverse) !== 1) inverse++;
  return inverse;
}
