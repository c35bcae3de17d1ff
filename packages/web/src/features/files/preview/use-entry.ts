import { useRef } from "react";
import { failureOf, useQuery } from "../../../lib/query.ts";
import { drive } from "../../../lib/rpc.ts";
import { storeEntries, useDrive } from "../drive-store.ts";
import { entryFromWire } from "../model/entry.ts";

/** Returns the entry and loads it if necessary, for example after a URL was opened directly. */
export function useEntry(id: number) {
  const entry = useDrive((state) => state.entries.get(id));
  // If the entry was in the store and has disappeared, it was deleted, so it is not loaded again.
  const knownId = useRef<number>(undefined);
  if (entry !== undefined) knownId.current = id;
  const { error, refetch } = useQuery({
    queryKey: ["entry", id],
    queryFn: async () => {
      const answer = await drive.getEntry({ entryId: BigInt(id) });
      if (answer.entry !== undefined) storeEntries([entryFromWire(answer.entry)]);
      return answer;
    },
    enabled: knownId.current !== id,
  });
  return { entry, failure: entry === undefined ? failureOf(error) : undefined, retry: refetch };
}
