import { HoldfastError } from "@holdfast/base";
import { isInitialised, requestInteger } from "@holdfast/domain/kernel";
import { readerOf } from "@holdfast/domain/store";
import {
  FetchLabelsResponseSchema,
  type FetchLabelsRequest,
  type FetchLabelsResponse,
} from "@holdfast/proto/machines/v1/machines";
import { messageOf } from "@holdfast/proto/plain";
import type { KeyValueStore, Random, Timers } from "@holdfast/runtime";
import type { StagingController } from "../../controllers/staging/staging-controller.ts";
import { listRecoveryRecords, positionAfter } from "../../recovery-records/list-records.ts";
import type { RecentListings } from "../../recovery-records/recent-listings.ts";
import { encryptRecoveryRecords } from "../../recovery-records/record-file.ts";
import type { BackupSources } from "../backup-service.ts";

export interface RecoveryRecordSources extends BackupSources {
  readonly store: KeyValueStore;
  readonly staging: Pick<StagingController, "untilMoved">;
  readonly timers: Timers;
  readonly random: Random;
}

const pieceBytes = 256 << 10;

/**
 * Streams the encrypted recovery records that follow the position in the request. The first response contains only the
 * new position. Throws `precondition` if the cluster has no join secret.
 */
export async function* streamRecoveryRecords(
  { backup, gate, store, staging, timers, random }: RecoveryRecordSources,
  listings: RecentListings,
  { afterVersionId, afterChangeNumber }: FetchLabelsRequest,
  signal: AbortSignal,
): AsyncGenerator<FetchLabelsResponse> {
  const joinSecret = backup?.cluster.joinSecret ?? "";
  if (joinSecret === "")
    throw new HoldfastError(
      "precondition",
      "Recovery records cannot be encrypted, because the cluster has no join secret.",
    );
  const from = {
    versionId: requestInteger(afterVersionId, "after_version_id"),
    changeNumber:
      afterChangeNumber === undefined ? undefined : requestInteger(afterChangeNumber, "after_change_number"),
  };
  await gate.pass({ atLeastIndex: 0, signal });
  // Wait until staged files have been moved to the nodes. This keeps the recovery records small, because the record of
  // a staged file contains the file's content.
  await staging.untilMoved();
  const hasRows = isInitialised(readerOf(store));
  await using cleanup = new AsyncDisposableStack();
  const { to, records } = await listings.after(from, async (position) => {
    const snapshot = cleanup.adopt(await store.snapshot(), (taken) => taken.close());
    const encrypted = async function* (): AsyncGenerator<Uint8Array> {
      for await (const group of listRecoveryRecords(snapshot, position, () => timers.sleep(0, signal)))
        yield encryptRecoveryRecords(group, joinSecret, random);
    };
    return { to: positionAfter(readerOf(snapshot), position), records: encrypted() };
  });
  const reached = messageOf(FetchLabelsResponseSchema, {
    throughVersionId: to.versionId,
    throughChangeNumber: to.changeNumber,
    needsFullListing: to.needsFullListing,
    hasRows,
  });
  yield reached;
  for await (const record of records)
    for (let at = 0; at < record.length; at += pieceBytes)
      yield { ...reached, data: record.subarray(at, at + pieceBytes) };
}
