import { detectEncoding, type Encoding } from "@holdfast/text";
import { useMemo, useState } from "react";
import type { Failure } from "../../../lib/failure.ts";
import { failureOf, useInfiniteQuery } from "../../../lib/query.ts";
import type { DriveEntry } from "../model/entry.ts";
import { readBytes } from "./read-bytes.ts";
import { decodePieces } from "./text-pieces.ts";

const pieceBytes = 1024 * 1024;

/** The part of a text file that has been loaded so far. */
export interface LoadedText {
  /** The decoded pieces in order. They are cut at line breaks where possible. */
  readonly pieces: readonly string[];
  /** The detected or chosen encoding. It is undefined until the first piece has loaded, and if the file is not text. */
  readonly encoding: Encoding | undefined;
  readonly chooseEncoding: (encoding: Encoding) => void;
  readonly isLoading: boolean;
  readonly failure: Failure | undefined;
  /** Loads the next piece. It is undefined at the end of the file. */
  readonly readMore: (() => void) | undefined;
}

interface Piece {
  readonly bytes: Uint8Array;
  readonly encoding: Encoding | undefined;
  /** Whether the piece contains only ASCII characters. */
  readonly isAscii: boolean;
}

/** Loads the first MiB of a text file, and more on demand. */
export function useText(entry: DriveEntry): LoadedText {
  const [chosen, chooseEncoding] = useState<Encoding>();
  const { data, error, isFetching, hasNextPage, fetchNextPage } = useInfiniteQuery<Piece, number>({
    queryKey: ["text", entry.id, entry.versionId],
    queryFn: async ({ pageParam: offsetBytes, signal }) => {
      const range = { offsetBytes, lengthBytes: pieceBytes };
      const bytes = entry.sizeBytes === 0 ? new Uint8Array() : await readBytes(entry, range, signal);
      const encoding = await detectEncoding(bytes);
      return { bytes, encoding, isAscii: encoding === "utf-8" && bytes.every((byte) => byte < 0x80) };
    },
    initialPageParam: 0,
    getNextPageParam: (_last, { length }) => (length * pieceBytes < entry.sizeBytes ? length * pieceBytes : undefined),
    staleTime: Infinity,
  });
  const pages = data?.pages;
  // ASCII is the same in most encodings, so the encoding is taken from the first piece that has other characters.
  const encoding = chosen ?? pages?.find(({ isAscii }) => !isAscii)?.encoding ?? pages?.[0]?.encoding;
  const pieces = useMemo(() => {
    const loaded = pages?.map(({ bytes }) => bytes) ?? [];
    return encoding === undefined ? [] : decodePieces(loaded, encoding, !hasNextPage);
  }, [pages, encoding, hasNextPage]);
  return {
    pieces,
    encoding,
    chooseEncoding,
    isLoading: isFetching,
    failure: failureOf(error),
    readMore: hasNextPage ? () => void fetchNextPage({ cancelRefetch: false }) : undefined,
  };
}
