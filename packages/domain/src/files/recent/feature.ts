import { create } from "@bufbuild/protobuf";
import { minuteMs, must, type AccountPrincipal } from "@holdfast/base";
import { ListRecentResponseSchema, type ListRecentResponse } from "@holdfast/proto/master/v1/personal_lists";
import type { DecideResult } from "../../kernel/decision.ts";
import { dateOf } from "../../kernel/evolve-context.ts";
import { aboutFiles, defineCommand, defineEvent, defineQuery, type Slices } from "../../kernel/feature.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import { ownAccount } from "../../kernel/resources.ts";
import { mapInSlices } from "../../kernel/sequences.ts";
import { userName } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry, ownView, type View } from "../../tree/access/access.ts";
import { entryKind } from "../../tree/entries/entry-record.ts";
import { entryWithFolderPath } from "../../tree/listings/shown.ts";
import { isAppData } from "../../tree/places/app-data.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { putFirst, reasonNames, reasons, recentFiles } from "./list.ts";

/** Opening a file again within this time is not recorded. */
const reopeningMs = minuteMs;

function decideOpening(tables: TableReader, userId: number, found: LocatedEntry, atMs: number): DecideResult {
  const { entryId, entry } = found;
  if (entry.kind !== entryKind.file) return invalid("Only files can be added to Recent, not folders");
  if (isAppData(found)) return unchanged;
  // Check all files that were opened recently, not just the last one, so that switching back and forth between files
  // writes only one event for each file.
  for (const file of recentFiles(tables, userId)) {
    if (file.reason !== reasons.opened || atMs - file.atMs >= reopeningMs) break;
    if (file.entryId === entryId) return unchanged;
  }
  return decided({ kind: "fileOpened", userId, entryId });
}

function* listRecent(tables: TableReader, { userId }: AccountPrincipal, view: View): Slices<ListRecentResponse> {
  const files = yield* mapInSlices(recentFiles(tables, userId), ({ entryId, atMs, reason }) => {
    const found = entryWithFolderPath(tables, view, entryId);
    if (found === undefined || found.entry?.isAppData === true) return undefined;
    const { entry, folderPath } = found;
    return { entry, folderPath, atMs: BigInt(atMs), reason: must(reasonNames.get(reason), "a reason has a name") };
  });
  return create(ListRecentResponseSchema, { files });
}

/** The files that an account has most recently uploaded, changed or opened. */
export const recentFeature = [
  defineCommand("recordOpening", {
    onFullDisk: "refuse",
    identify: ({ entryId }) => [entryId],
    access: ({ entryId }) => ({ account: ownAccount, found: aliveEntry("read", entryId) }),
    decide: (tables, _command, { account, found, atMs }) => decideOpening(tables, account.userId, found, atMs),
  }),

  defineEvent("fileOpened", {
    ...aboutFiles,
    audit: "none",
    evolve: (tables, { userId, entryId }, context) =>
      putFirst(tables, userId, { entryId, atMs: dateOf(context), reason: reasons.opened }),
    // The file is not named, because administrators should not learn what people read.
    describe: ({ userId }, tables) => `${userName(tables, userId)} opened a file`,
    changes: ({ userId }) => [{ kind: "personalList", userId, list: "recent" }],
    activity: [],
  }),

  defineQuery("listRecent", {
    access: () => ({ account: ownAccount, view: ownView }),
    answer: (tables, _request, { account, view }) => listRecent(tables, account, view),
    files: ({ files }) => files.map(({ entry }) => entry),
  }),
];
