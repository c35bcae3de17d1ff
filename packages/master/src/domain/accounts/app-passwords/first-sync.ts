/**
 * A desktop sync client notices that the server was restored only if the client has completed at least one sync without
 * errors. Any other client would delete its local copies of the files that the server lost. A restore therefore pauses
 * every client that may not have completed such a sync (ADR 81).
 */
import { must } from "@holdfast/base";
import { FirstSyncState } from "@holdfast/proto/events/v1/events";
import { appPasswordTable, type AppPasswordRecord } from "../../kernel/app-passwords.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { lastRecoveryIdFloor } from "../suspension/suspend.ts";
import { checkToken } from "../users/checks.ts";

/**
 * Whether desktop sync clients that use this app password must be refused. App passwords created after the restore are
 * never paused.
 */
export function isSyncPaused(tables: TableReader, { idFloor = 0, firstSync }: AppPasswordRecord): boolean {
  const noticesRestores = firstSync === FirstSyncState.SUCCEEDED || firstSync === FirstSyncState.BRIEF;
  return !noticesRestores && idFloor < (lastRecoveryIdFloor(tables) ?? 0);
}

/** Whether the state of an app password's first sync can no longer change. */
export function isFirstSyncFinal({ firstSync }: AppPasswordRecord): boolean {
  return firstSync === FirstSyncState.SUCCEEDED || firstSync === FirstSyncState.FAILED;
}

/**
 * Advances the state of an app password's first sync. A failed first sync stays failed, because later syncs prove
 * nothing: the client skips the file that caused the error for up to a day, so they look successful to the server.
 */
export function decideRecordFirstSync(
  tables: TableReader,
  { tokenSha256, state }: CommandOf<"recordFirstSync">,
): DecideResult {
  const problem = checkToken(tokenSha256);
  if (problem !== undefined) return invalid(problem);
  if (state > FirstSyncState.FAILED) return invalid("The state of the first sync is not valid.");
  const appPassword = tables.get(appPasswordTable, [tokenSha256]);
  if (appPassword === undefined || isFirstSyncFinal(appPassword) || isSyncPaused(tables, appPassword)) return unchanged;
  const isLater = state > (appPassword.firstSync ?? FirstSyncState.UNSPECIFIED);
  return isLater ? decided({ kind: "firstSyncRecorded", tokenSha256, state }) : unchanged;
}

/** Stores the state of the first sync in the app password's row. */
export function evolveFirstSyncRecorded(tables: Tables, { tokenSha256, state }: EventOf<"firstSyncRecorded">): void {
  const appPassword = must(tables.get(appPasswordTable, [tokenSha256]), "a sync is recorded for an app password");
  tables.set(appPasswordTable, [tokenSha256], { ...appPassword, firstSync: state });
}
