/**
 * A desktop sync client notices a restore only if it has completed a run without errors before. Any other client deletes
 * the files that the server has lost. So a restore pauses the clients that may not have had such a run (ADR 81).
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

/** Whether desktop sync clients must be refused with this app password. A password from after the restore works. */
export function isSyncPaused(tables: TableReader, { idFloor = 0, firstSync }: AppPasswordRecord): boolean {
  const noticesRestores = firstSync === FirstSyncState.SUCCEEDED || firstSync === FirstSyncState.BRIEF;
  return !noticesRestores && idFloor < (lastRecoveryIdFloor(tables) ?? 0);
}

/** Whether the state of an app password's first sync can no longer change. */
export function isFirstSyncFinal({ firstSync }: AppPasswordRecord): boolean {
  return firstSync === FirstSyncState.SUCCEEDED || firstSync === FirstSyncState.FAILED;
}

/**
 * Advances the state of an app password's first sync. A failure is final, because a client skips a failed file for up to a
 * day, and those runs look successful to the server.
 */
export function decideRecordFirstSync(
  tables: TableReader,
  { tokenSha256, state }: CommandOf<"recordFirstSync">,
): DecideResult {
  const problem = checkToken(tokenSha256);
  if (problem !== undefined) return invalid(`The sync can't be recorded: ${problem}`);
  if (state > FirstSyncState.FAILED) return invalid("The sync can't be recorded: its state is unknown");
  const appPassword = tables.get(appPasswordTable, [tokenSha256]);
  if (appPassword === undefined || isFirstSyncFinal(appPassword) || isSyncPaused(tables, appPassword)) return unchanged;
  const isLater = state > (appPassword.firstSync ?? FirstSyncState.UNSPECIFIED);
  return isLater ? decided({ kind: "firstSyncRecorded", tokenSha256, state }) : unchanged;
}

/** Stores the state with the app password. */
export function evolveFirstSyncRecorded(tables: Tables, { tokenSha256, state }: EventOf<"firstSyncRecorded">): void {
  const appPassword = must(tables.get(appPasswordTable, [tokenSha256]), "a sync is recorded for an app password");
  tables.set(appPasswordTable, [tokenSha256], { ...appPassword, firstSync: state });
}
