import { contentUrl } from "../../../lib/addresses.ts";
import type { Failure } from "../../../lib/failure.ts";
import { failureOf, useInfiniteQuery } from "../../../lib/query.ts";
import type { DriveEntry } from "../model/entry.ts";
import { openText, type TextSource } from "./text-source.ts";

interface TextPieces {
  /** In order; each ends with a line break. */
  readonly pieces: readonly string[];
  readonly isLoading: boolean;
  readonly failure: Failure | undefined;
  /** Loads the next piece; undefined at the end of the file. */
  readonly readMore: (() => void) | undefined;
}

const noPieces: readonly string[] = [];

/** Loads the first MiB of a text file, and more on demand. */
export function useText(entry: DriveEntry): TextPieces {
  const url = contentUrl(entry, true);
  // The source is the cursor. It only goes forward, so no request may be repeated or cancelled.
  const { data, error, isFetching, hasNextPage, fetchNextPage } = useInfiniteQuery<string, TextSource>({
    queryKey: ["text", url],
    queryFn: ({ pageParam }) => pageParam.readMore(),
    initialPageParam: openText(url, entry.sizeBytes),
    getNextPageParam: (_last, _all, source) => (source.isAtEnd() ? undefined : source),
    staleTime: Infinity,
  });
  return {
    pieces: data?.pages ?? noPieces,
    isLoading: isFetching,
    failure: failureOf(error),
    readMore: hasNextPage ? () => void fetchNextPage({ cancelRefetch: false }) : undefined,
  };
}
