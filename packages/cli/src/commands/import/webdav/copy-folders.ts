import { isVirtualFolder, must } from "@holdfast/base";
import { forEachConcurrently } from "@holdfast/runtime";
import { childrenOf } from "../../../remote-path.ts";
import { newRequestId, withRetries } from "../../../transfer/retry.ts";
import { carryAttributes } from "./attributes.ts";
import type { Destination, Item } from "./inventory.ts";
import { reportFailure, type Job } from "./job.ts";
import { readablePath } from "./paths.ts";
import { reasons } from "./reasons.ts";

/** This many folders fill two batches. */
const foldersInFlightMax = 256;

/**
 * Gives every folder of the inventory its destination, parents first. Missing folders are created with their
 * modification times, and the contents of existing folders are added to the inventory.
 */
export async function copyFolders(job: Job, target: Destination): Promise<void> {
  const { inventory } = job;
  for (const root of inventory.foldersAt(0)) await useFolder(job, root, target);
  const options = { concurrencyMax: foldersInFlightMax, signal: job.signal };
  for (let depth = 1; inventory.hasFoldersAt(depth); depth++)
    await forEachConcurrently(inventory.foldersAt(depth), options, (folder, signal) =>
      copyFolder({ ...job, signal }, folder).catch((thrown: unknown) => reportFailure(job, folder, thrown)),
    );
}

async function copyFolder(job: Job, folder: Item): Promise<void> {
  const { inventory, journal, report, settings } = job;
  const parent = inventory.destinationOf(folder);
  if (parent === undefined) return;
  if (parent === "removed") return inventory.setDestination(folder, parent);
  const existing = inventory.existingAt(folder);
  if (existing !== undefined) {
    if (existing.versionId !== 0n) return report.notImported(readablePath(folder.path), reasons.kindConflict);
    return useFolder(job, folder, existing.entryId);
  }
  if (journal.read(folder.path).hasFolder && !settings.overwrites) {
    report.notImported(readablePath(folder.path), reasons.removedInHoldfast);
    return inventory.setDestination(folder, "removed");
  }
  const entryId = settings.isDryRun || parent === "planned" ? undefined : await createFolder(job, folder, parent);
  // The names "Shared with me" and "Team folders" lead to the folders of other people.
  if (entryId !== undefined && isVirtualFolder(entryId))
    return report.notImported(readablePath(folder.path), reasons.reservedName);
  report.count("folder");
  journal.recordFolder(folder.path);
  inventory.setDestination(folder, entryId ?? "planned");
  await carryAttributes(job, folder, entryId);
}

/** Makes an existing folder the destination. */
async function useFolder(job: Job, folder: Item, destination: Destination): Promise<void> {
  const { inventory, journal, session, signal } = job;
  const entryId = typeof destination === "bigint" ? destination : undefined;
  if (entryId !== undefined)
    await job.limitTarget(async () => {
      for await (const entry of childrenOf(session, entryId, signal)) inventory.addExisting(folder, entry);
    }, signal);
  journal.recordFolder(folder.path);
  inventory.setDestination(folder, destination);
  await carryAttributes(job, folder, entryId);
}

async function createFolder(job: Job, { name, properties }: Item, parentId: bigint): Promise<bigint> {
  const { session, smallFiles, signal } = job;
  const modifiedAtMs = BigInt(properties.modifiedAtMs ?? 0);
  const request = { requestId: newRequestId(), parentId, name, keepExisting: true, modifiedAtMs };
  const createAlone = () => withRetries(() => session.drive.createFolder(request, { signal }), signal);
  const entry =
    (await smallFiles.tryCreateFolder(request, signal)) ?? (await job.limitTarget(createAlone, signal)).entry;
  return must(entry, "the answer has the new folder").entryId;
}
