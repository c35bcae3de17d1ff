import { minuteMs, safeInteger } from "@holdfast/base";
import { isRetryable } from "../../../lib/failure.ts";
import { useQuery, useRefetchOnChange } from "../../../lib/query.ts";
import { useThrottled } from "../../../ui/hooks/use-throttled.ts";
import { useDrive } from "../drive-store.ts";
import { changerField, keyOf, type ChosenChanger } from "./model/changers.ts";
import { boundsOf } from "./model/time-range.ts";
import { changes } from "./rewind-client.ts";

/** Selects the changes to count. By default, the range is the whole history. */
interface ChangeQuery {
  readonly folderId: number;
  readonly fromMs?: number;
  readonly toMs?: number | undefined;
  readonly count: number;
  readonly changer?: ChosenChanger | undefined;
}

type Changes = Awaited<ReturnType<typeof countChanges>>;

const reloadEveryMs = 5000;
const retryAfterMs = 2000;

/** Counts the changes in a folder and its subfolders. Errors: notFound, invalidArgument, unavailable. */
export async function countChanges(
  { folderId, fromMs = 0, toMs = 0, count, changer }: ChangeQuery,
  signal?: AbortSignal,
) {
  const request = { entryId: BigInt(folderId), fromMs: BigInt(fromMs), toMs: BigInt(toMs), periodCount: count };
  const answer = await changes.countChanges({ ...request, ...changerField(changer) }, signal && { signal });
  return {
    ...answer,
    fromMs: safeInteger(answer.fromMs),
    periodMs: safeInteger(answer.periodMs),
    bounds: boundsOf(safeInteger(answer.historyStartMs), safeInteger(answer.nowMs)),
  };
}

/** Counts changes, and counts again when files change. The previous result stays until the new one has arrived. */
export function useChanges(wanted: ChangeQuery, refetchInterval: number | false = false) {
  const query = useQuery<Changes>({
    queryKey: ["changes", wanted.folderId, wanted.fromMs, wanted.toMs, wanted.count, keyOf(wanted.changer)],
    queryFn: ({ signal }) => countChanges(wanted, signal),
    placeholderData: (previous) => previous,
    retry: (_count, thrown) => isRetryable(thrown),
    refetchInterval,
    retryDelay: retryAfterMs,
  });
  const changeCount = useDrive((state) => state.changeCount);
  useRefetchOnChange(query, useThrottled(changeCount, reloadEveryMs));
  return query;
}

/** Loads the times that can be chosen in a folder, and what the user may rewind. It counts no changes. */
export function useOverview(folderId: number) {
  return useChanges({ folderId, fromMs: Number.MAX_SAFE_INTEGER, count: 1 }, minuteMs);
}
