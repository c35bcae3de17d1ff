/** The clients for off-site backups, and the state that their pages share. */
import { createClient } from "@connectrpc/connect";
import { isHoldfastError, secondMs } from "@holdfast/base";
import { isOpen } from "@holdfast/proto/offsite-jobs";
import { FolderRestoreService } from "@holdfast/proto/offsite/v1/folder_restore";
import type { JobKind } from "@holdfast/proto/offsite/v1/model";
import { OffsiteService } from "@holdfast/proto/offsite/v1/offsite";
import { problemOf, queryClient, useMutation, useQuery } from "../../../lib/query.ts";
import { translated, transport } from "../../../lib/rpc.ts";
import { showAdminToast } from "../admin-toast.ts";

export const offsite = translated(createClient(OffsiteService, transport));
export const folderRestores = translated(createClient(FolderRestoreService, transport));

const queryKey = ["admin", "off-site targets"];

/** Loads the targets and their jobs, and keeps them up to date. It polls more often while a job is unfinished. */
export function useOffsite() {
  return useQuery({
    queryKey,
    queryFn: ({ signal }) => offsite.listTargets({}, { signal }),
    refetchInterval: ({ state }) => (state.data?.jobs.some(isOpen) === true ? secondMs : 5 * secondMs),
  });
}

/**
 * Returns the text to show for an error. The server's own message is preferred, because the standard text for an error
 * such as `unavailable` would blame the cluster when it is the target that cannot be reached.
 */
export function offsiteProblemOf(error: Error | null): string {
  return isHoldfastError(error) && error.requestId !== undefined ? error.message : problemOf(error);
}

/** Runs a request that needs no dialog. It stays pending until the jobs have been reloaded, and shows errors as toasts. */
export function useJobRequest<Input>(send: (input: Input) => Promise<unknown>) {
  return useMutation({
    mutationFn: send,
    onError: (error) => showAdminToast(offsiteProblemOf(error), { isError: true }),
    onSettled: () => queryClient.invalidateQueries({ queryKey }),
  });
}

/** Starts jobs of a target. See `useJobRequest`. */
export function useStartJob(targetName: string) {
  return useJobRequest((kind: JobKind) => offsite.startJob({ targetName, kind }));
}
