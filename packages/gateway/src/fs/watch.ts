import { create } from "@bufbuild/protobuf";
import { mayUseOwn } from "@holdfast/base";
import {
  WatchResponseSchema as DriveWatchResponseSchema,
  type WatchResponse as DriveWatchResponse,
} from "@holdfast/proto/drive/v1/drive";
import { WatchResponseSchema, type Change, type WatchResponse } from "@holdfast/proto/master/v1/master";
import { ChangesWithin } from "./changes-within.ts";
import type { FileSystemDeps } from "./deps.ts";
import type { Caller } from "./ports.ts";
import type { Requester } from "./requester.ts";

/** Interval of heartbeats on an idle watch. */
export const heartbeatIntervalMs = 5000;

/** Implements `FileSystem.watch` with the change feed. */
export async function* watchChanges(
  { feed, timers }: FileSystemDeps,
  requester: Requester,
  fromIndex: bigint,
): AsyncGenerator<DriveWatchResponse> {
  const { caller, scope } = requester;
  const nowIndex = await feed.whenReady(scope.signal);
  // The feed may only be behind. An index beyond the leader's is from another log, such as the one before a restore.
  const leaderIndex = fromIndex > nowIndex ? (await requester.query("resolvePath", { path: "/" })).index : nowIndex;
  const isReset = fromIndex > leaderIndex;
  const beginIndex = fromIndex === 0n || isReset ? leaderIndex : fromIndex;
  const mailbox = feed.join(
    isReset ? beginIndex : fromIndex,
    (message) => message.index > beginIndex && changesFor(caller, message).length > 0,
  );
  const leave = (): void => feed.leave(mailbox);
  // With an empty mailbox the client has all changes up to the feed's index, so it can resume from there.
  const beat = timers.every(heartbeatIntervalMs, () => {
    const feedIndex = feed.lastIndex ?? nowIndex;
    if (mailbox.isEmpty)
      mailbox.push(create(WatchResponseSchema, { index: feedIndex > beginIndex ? feedIndex : beginIndex }));
  });
  scope.signal.addEventListener("abort", leave, { once: true });
  try {
    yield create(DriveWatchResponseSchema, { index: beginIndex, isReset });
    const within = caller.access.folderId === 0n ? undefined : new ChangesWithin(requester);
    for await (const message of mailbox) {
      const own = ownPartOf(message, caller);
      yield create(DriveWatchResponseSchema, within === undefined ? own : await within.visible(own));
    }
  } finally {
    beat.cancel();
    scope.signal.removeEventListener("abort", leave);
    leave();
  }
}

/** An app password is not told what happened before it was made: those files may be deleted by now. */
function ownPartOf(message: WatchResponse, caller: Caller): Pick<WatchResponse, "index" | "isReset" | "changes"> {
  const { index, isReset, atMs } = message;
  const changes = changesFor(caller, message);
  const isTooOld = changes.length > 0 && atMs < (caller.appPasswordCreatedAtMs ?? 0);
  return isTooOld ? { index, isReset: true, changes: [] } : { index, isReset, changes };
}

/** Returns the changes that concern the caller's entries. */
export function changesFor(caller: Pick<Caller, "userId">, message: Pick<WatchResponse, "changes">): Change[] {
  const mayRead = (ownerId = 0n): boolean => mayUseOwn(Number(caller.userId), "read", Number(ownerId));
  return message.changes.filter(({ change }): boolean => {
    switch (change.case) {
      case "entry":
        return mayRead(change.value.entry?.ownerId);
      case "entryGone":
      case "trashGone":
        return mayRead(change.value.ownerId);
      case "personalList":
        return change.value.userId === caller.userId;
      // These are for gateways. A change of a later release has no case.
      case "access":
      case "node":
      case "sessionGone":
      case "upload":
      case "account":
      case "placement":
      case undefined:
        return false;
    }
  });
}
