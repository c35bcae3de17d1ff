/** A pack that compaction writes in place of a larger one, on the same nodes (ADR 35). */
export interface ReserveWrite {
  readonly lengthBytes: number;
  /** Replicas that are written at the same time. */
  readonly replicaCount: number;
}

/**
 * Whether compaction may write the pack to a disk with `freeBytes`, the reserve included. All replicas could land on
 * this disk, and half of what is free remains for the masters' logs.
 */
export function fitsInReserve({ lengthBytes, replicaCount }: ReserveWrite, freeBytes: number): boolean {
  return 2 * lengthBytes * replicaCount <= freeBytes;
}

/** The default of `reserveBytesMax` in `masterReserveBytes`. */
export const masterReserveBytesDefault = 256 << 20;

/** The free space that only the masters' logs and whatever frees space may use: 5 % of the disk, up to a limit. */
export function masterReserveBytes(totalBytes: number, reserveBytesMax = masterReserveBytesDefault): number {
  return Math.min(reserveBytesMax, 0.05 * totalBytes);
}
