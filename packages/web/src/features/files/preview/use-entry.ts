import { useRef } from "react";
import { failureOf, useQuery } from "../../../lib/query.ts";
import { drive } from "../../../lib/rpc.ts";
import { storeEntries, useLoadedEntry } from "../drive-store.ts";
import { entryAt, requestFor } from "../model/past-entry.ts";

/**
 * Returns the entry and loads it if necessary, for example after a URL was opened directly. In History, `atMs` is the
 * time that is shown.
 */
export function useEntry(id: number, atMs?: number) {
  const stored = useLoadedEntry(id, atMs);
  const entry = stored?.past?.atMs === atMs ? stored : undefined;
  // If the entry was in the store and has disappeared, it was deleted, so it is not loaded again.
  const knownId = useRef<number>(undefined);
  if (entry !== undefined) knownId.current = id;
  const { error, refetch } = useQuery({
    queryKey: ["entry", id, atMs],
    queryFn: async () => {
      const answer = await drive.getEntry(requestFor(id, atMs));
      if (answer.entry !== undefined) storeEntries([entryAt(answer.entry, atMs)]);
      return answer;
    },
    enabled: knownId.current !== id,
  });
  return { entry, failure: entry === undefined ? failureOf(error) : undefined, retry: refetch };
}
