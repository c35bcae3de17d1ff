/** Loads the folders of a snapshot. The server lists a folder in a job, which can take minutes for a large cluster. */
import { fromBinary } from "@bufbuild/protobuf";
import { handledElsewhere, HoldfastError, must, secondMs } from "@holdfast/base";
import { isOpen } from "@holdfast/proto/offsite-jobs";
import { SnapshotListingSchema, type SnapshotListing } from "@holdfast/proto/offsite/v1/folder_restore";
import { JobState } from "@holdfast/proto/offsite/v1/model";
import { useInfiniteQuery } from "../../../lib/query.ts";
import { delay } from "../../../lib/time.ts";
import { folderRestores, offsite } from "./use-offsite.ts";

/** A folder in a snapshot. If `owner` is empty, it stands for the list of all accounts and team folders. */
export interface SnapshotPlace {
  readonly targetName: string;
  readonly snapshotId: string;
  readonly owner: string;
  readonly path: string;
}

/** Loads the items of a folder in pages. A snapshot never changes, so the result is never reloaded. */
export function useSnapshotListing(place: SnapshotPlace) {
  return useInfiniteQuery<SnapshotListing, number>({
    queryKey: ["snapshot listing", place],
    queryFn: ({ pageParam: offset, signal }) => list({ ...place, offset }, signal),
    initialPageParam: 0,
    getNextPageParam: ({ items, totalCount }, _pages, offset) =>
      items.length > 0 && offset + items.length < totalCount ? offset + items.length : undefined,
    staleTime: Infinity,
  });
}

async function list(
  request: SnapshotPlace & { readonly offset: number },
  signal: AbortSignal,
): Promise<SnapshotListing> {
  const { jobId } = await folderRestores.browseSnapshot(request);
  for (let waitMs = 100; ; waitMs = Math.min(1.5 * waitMs, secondMs)) {
    await delay(waitMs, signal);
    if (signal.aborted) {
      // If the job cannot be cancelled, it finishes without changing anything.
      await offsite.cancelJob({ jobId }).catch(handledElsewhere);
      throw new HoldfastError("cancelled", "The listing was cancelled.");
    }
    const job = must((await offsite.getJob({ jobId })).job, "the response contains the job");
    if (isOpen(job)) continue;
    const { output, error } = must(job.result, "a finished job has a result");
    if (job.state === JobState.SUCCEEDED) return fromBinary(SnapshotListingSchema, output);
    throw new HoldfastError("precondition", error);
  }
}
