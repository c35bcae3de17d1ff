import { must } from "@holdfast/base";
import type { Slices } from "../../kernel/feature.ts";
import { mapInSlices } from "../../kernel/sequences.ts";
import type { TableReader } from "../../store/tables.ts";
import {
  uploadPartTable,
  uploadPieceTable,
  type UploadPartRecord,
  type UploadPieceRecord,
} from "../../tree/usage/upload-tables.ts";

/** A stored part of a named upload, together with its part number. */
export type Segment = UploadPartRecord & { readonly part: number };

/** See `holdfast.master.v1.StoredPiece`. */
export interface Piece extends Omit<UploadPieceRecord, "parts"> {
  readonly number: number;
  readonly lengthBytes: number;
  /** The segments, in order. */
  readonly segments: readonly Segment[];
}

/** Returns all segments that are stored under a piece number, including those of an incomplete write. */
export function segmentsOf(tables: TableReader, uploadId: string, number: number): readonly Segment[] {
  return (tables.get(uploadPieceTable, [uploadId, number])?.parts ?? []).map((part) => ({
    ...must(tables.get(uploadPartTable, [uploadId, part]), "a piece names parts that exist"),
    part,
  }));
}

/** Returns every stored part of an upload. The cost is one table read for each part that the upload has ever had. */
export function* allSegments(
  tables: TableReader,
  { uploadId, partLimit }: { readonly uploadId: string; readonly partLimit: number },
): Slices<readonly Segment[]> {
  tables.meter.allowForFile(partLimit);
  return yield* mapInSlices(Array(partLimit).keys(), (part) => {
    const stored = tables.get(uploadPartTable, [uploadId, part]);
    return stored && { ...stored, part };
  });
}

/** Returns the complete pieces of a named upload, sorted by number. */
export function* completePieces(
  tables: TableReader,
  upload: { readonly uploadId: string; readonly partLimit: number },
): Slices<readonly Piece[]> {
  const byNumber = Map.groupBy(yield* allSegments(tables, upload), ({ pieceNumber = 0 }) => pieceNumber);
  const pieces = yield* mapInSlices(byNumber, ([number, stored]) => {
    const piece = must(tables.get(uploadPieceTable, [upload.uploadId, number]), "a segment has a piece");
    const segments = stored
      .filter((one) => one.writeId === piece.writeId)
      .toSorted((one, other) => (one.segment ?? 0) - (other.segment ?? 0));
    // A `writeId` of 0 means that no write of this piece is complete.
    return piece.writeId === 0 ? undefined : { ...piece, number, lengthBytes: totalBytes(segments), segments };
  });
  return pieces.toSorted((one, other) => one.number - other.number);
}

/** Returns the total length of pieces, segments or extents. */
export function totalBytes(runs: readonly { readonly lengthBytes: number }[]): number {
  return runs.reduce((sum, { lengthBytes }) => sum + lengthBytes, 0);
}
