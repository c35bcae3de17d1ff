import { counted, exhaustive, ignoringKinds, isHoldfastError, must } from "@holdfast/base";
import { forEachConcurrently } from "@holdfast/runtime";
import { withRetries } from "../../../transfer/retry.ts";
import { carryAttributes } from "./attributes.ts";
import { FileCopy } from "./file-copy.ts";
import type { Item } from "./inventory.ts";
import { reportFailure, type Job } from "./job.ts";
import { readablePath } from "./paths.ts";
import { chooseForFile, fingerprintOf, type FileChoice } from "./plan.ts";
import { reasons } from "./reasons.ts";
import { reasonToSkip } from "./scan.ts";

/** Most of these files wait for the source or for their batch. Only small files wait with their content in memory. */
const filesInFlightMax = 256;
const checksInFlightMax = 8;

/** Copies the files of the inventory that Holdfast lacks. A file that fails is reported, and the others continue. */
export async function copyFiles(job: Job): Promise<void> {
  const { inventory, report } = job;
  let [count, bytes] = [0, 0];
  for (const file of inventory.files())
    if (choiceFor(job, file) === "copy") [count, bytes] = [count + 1, bytes + file.properties.sizeBytes];
  report.setTotals(count, bytes);
  await importFiles(job).catch(async (thrown: unknown) => {
    if (isHoldfastError(thrown, "quotaExceeded")) await reportDeletedVersions(job);
    throw thrown;
  });
  await reportDeletedVersions(job);
}

async function importFiles(job: Job): Promise<void> {
  const { inventory, report } = job;
  await forEachConcurrently(
    inventory.files(),
    { concurrencyMax: filesInFlightMax, signal: job.signal },
    (file, signal) =>
      importFile({ ...job, signal }, file).catch((thrown: unknown) => {
        // The name was taken or the file was changed in Holdfast after its folder had been listed.
        if (!isHoldfastError(thrown, "nameTaken", "versionConflict")) return reportFailure(job, file, thrown);
        return report.notImported(readablePath(file.path), reasons.conflict);
      }),
  );
}

/** Reports the older versions that this run has stored, and that a later upload has deleted to free up space. */
async function reportDeletedVersions({ inventory, report, session, signal }: Job): Promise<void> {
  const options = { concurrencyMax: checksInFlightMax, signal };
  await forEachConcurrently(inventory.filesWithOlderVersions(), options, async (file, signal) => {
    const stored = inventory.olderVersionsOf(file);
    const { entryId } = must(stored[0], "the file has older versions");
    const list = () => session.drive.listVersions({ entryId }, { signal });
    const listing = await withRetries(list, signal).catch(ignoringKinds("notFound"));
    if (listing === undefined) return;
    const keptIds = new Set(listing.versions.map(({ versionId }) => versionId));
    const deletedCount = stored.filter(({ versionId }) => !keptIds.has(versionId)).length;
    if (deletedCount === 0) return;
    report.count("older version", -deletedCount);
    report.notImported(readablePath(file.path), reasons.versionsOverQuota, counted(deletedCount, "version"));
  });
}

/** Returns "skipped" for a file that is not imported at all, and undefined if its folder has failed. */
function choiceFor(job: Job, file: Item, overwrites = job.settings.overwrites): FileChoice | "skipped" | undefined {
  const { inventory, journal } = job;
  const destination = inventory.destinationOf(file);
  if (destination === undefined) return undefined;
  if (reasonToSkip(job, file.properties) !== undefined) return "skipped";
  const choice = chooseForFile(file.properties, inventory.existingAt(file), journal.read(file.path), overwrites);
  return destination === "removed" && choice === "copy" ? "conflict" : choice;
}

async function importFile(job: Job, file: Item): Promise<void> {
  const { inventory, journal, report } = job;
  const path = readablePath(file.path);
  const destination = inventory.destinationOf(file);
  const existing = inventory.existingAt(file);
  const choice = choiceFor(job, file);
  switch (choice) {
    case undefined:
      return;
    case "skipped":
      return report.notImported(path, reasonToSkip(job, file.properties) ?? reasons.sharedWithAccount);
    case "removed":
      // If the whole folder was removed, the report lists only the folder.
      return destination === "removed" ? undefined : report.notImported(path, reasons.removedInHoldfast);
    case "conflict":
      return report.notImported(path, existing?.versionId === 0n ? reasons.kindConflict : reasons.conflict);
    case "adopt":
    case "unchanged":
      if (choice === "adopt" && existing)
        journal.recordCopied(file.path, fingerprintOf(file.properties), existing.versionId);
      report.unchanged();
      return carryAttributes(job, file, existing?.entryId);
    case "copy": {
      const isReal = typeof destination === "bigint" && !job.settings.isDryRun;
      const isOverwriting = existing !== undefined && choiceFor(job, file, false) === "conflict";
      const stored = isReal ? await new FileCopy(job, file, destination).run() : undefined;
      report.imported(path, stored?.sizeBytes ?? file.properties.sizeBytes);
      if (isOverwriting) report.notImported(path, reasons.overwritten);
      return carryAttributes(job, file, stored?.entryId);
    }
    default:
      return exhaustive(choice);
  }
}
