import { ignoreHoldfastError } from "@holdfast/base";
import type { Limit } from "@holdfast/runtime";
import type { Session } from "../../../session.ts";
import { FinalError } from "../../../transfer/retry.ts";
import type { SmallFiles } from "../../../transfer/small-files.ts";
import type { ImportReport } from "../report.ts";
import type { Inventory, Item } from "./inventory.ts";
import type { Journal } from "./journal.ts";
import { readablePath } from "./paths.ts";
import { TemporaryError } from "./source-client.ts";
import { propfind, type Source } from "./source.ts";

/** The choices of the command line. */
export interface Settings {
  readonly isDryRun: boolean;
  readonly includesShared: boolean;
  readonly overwrites: boolean;
  readonly verifiesChecksums: boolean;
  readonly versions: "copy" | "pin" | "skip";
  /** The maximum number of requests to the source at a time. */
  readonly transfersMax: number;
}

/** Everything that the steps of one WebDAV import share. */
export interface Job {
  readonly settings: Settings;
  readonly source: Source;
  readonly session: Session;
  readonly report: ImportReport;
  readonly inventory: Inventory;
  readonly journal: Journal;
  readonly smallFiles: SmallFiles;
  /** Limits the requests to the source. */
  readonly limitSource: Limit;
  /** Limits the requests to Holdfast that are not part of a batch or a transfer. */
  readonly limitTarget: Limit;
  readonly signal: AbortSignal;
}

/**
 * Reports an item that failed, or throws if the import cannot continue. An item that stays locked or unavailable ends
 * the import only if the rest of the source has stopped answering too.
 */
export async function reportFailure(job: Job, item: Item, thrown: unknown): Promise<void> {
  const isOnlyItem = thrown instanceof TemporaryError && (await isAnswering(job).catch(ignoreHoldfastError));
  job.report.failed(readablePath(item.path), isOnlyItem ? new FinalError("unavailable", thrown.message) : thrown);
}

async function isAnswering({ source, signal }: Job): Promise<boolean> {
  const answer = propfind(source.client, { path: `${source.rootPath}/`, depth: "0" }, signal);
  const { done } = await answer.next();
  await answer.return(undefined);
  return done !== true;
}
