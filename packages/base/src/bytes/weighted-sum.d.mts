/** Bytes to add to a sum, after each of them has been multiplied by a weight. */
export interface Term {
  /** Where in the sum the bytes begin. */
  readonly offsetBytes: number;
  readonly bytes: Uint8Array;
  readonly weight: number;
}

/** Multiplies two numbers in GF(2^8). */
export function multiply(one: number, other: number): number;

/** Adds a term to a sum. Bytes beyond the end of the sum are ignored. */
export function addTerm(sum: Uint8Array, term: Term): void;

/** Overwrites `sum` with the sum of the terms. Bytes that no term covers become zero. */
export function sumTerms(sum: Uint8Array, terms: readonly Term[]): void;
