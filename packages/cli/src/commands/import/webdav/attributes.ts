/** Carries over or reports everything about an account that is not the content of a file. */
import { counted, ignoreHoldfastError, isHoldfastError } from "@holdfast/base";
import { sendChange } from "../../../transfer/retry.ts";
import type { Item } from "./inventory.ts";
import type { Job } from "./job.ts";
import { isRenamed, positionOf, readablePath, segmentOf } from "./paths.ts";
import { reasons } from "./reasons.ts";
import { propfind, readJson } from "./source.ts";

/** The values of `oc:share-type` for a public link and for a link that was sent by e-mail. */
const linkShareTypes = new Set(["3", "4"]);

/** Turns a favourite into a star, and reports the attributes that stay behind. A dry run may have no `entryId`. */
export async function carryAttributes(job: Job, item: Item, entryId: bigint | undefined): Promise<void> {
  const { report, journal, session, signal } = job;
  const { shareTypes, commentCount, tags, isFavourite } = item.properties;
  const path = readablePath(item.path);
  if (isRenamed(item.segment, item.name)) report.notImported(path, reasons.renamed, item.name);
  if (shareTypes.some((type) => !linkShareTypes.has(type))) report.notImported(path, reasons.share);
  if (shareTypes.some((type) => linkShareTypes.has(type))) report.notImported(path, reasons.publicLink);
  if (commentCount > 0) report.notImported(path, reasons.comments, counted(commentCount, "comment"));
  if (tags.length > 0) report.notImported(path, reasons.tags, tags.join(", "));
  if (!isFavourite || item.depth === 0 || journal.read(item.path).isStarred) return;
  try {
    if (entryId !== undefined && !job.settings.isDryRun)
      await job.limitTarget(() => sendChange(session.drive.setStar, { entryId, isStarred: true }, signal), signal);
    journal.recordStar(item.path);
    report.count("favourite");
  } catch (thrown) {
    if (!isHoldfastError(thrown, "precondition")) throw thrown;
    report.notImported(path, reasons.starLimit);
  }
}

/** Reports the items that an earlier run has imported, and that the source no longer has. */
export function reportDeletions({ inventory, journal, report }: Job): void {
  for (const { folderPath, name } of inventory.onlyInTarget()) {
    const path = `${folderPath}/${segmentOf(name)}`;
    const { copied, hasFolder } = journal.read(path);
    if (copied !== undefined || hasFolder) report.notImported(readablePath(path), reasons.deletedOnSource);
  }
}

/** Reports the parts of a Nextcloud or ownCloud account that are outside its folders. */
export async function reportAccountData(job: Job): Promise<void> {
  const { source, report } = job;
  if (source.account === undefined) return;
  const { product, basePath, userSegment } = source.account;
  const trashPath = product === "nextcloud" ? `trashbin/${userSegment}/trash` : `trash-bin/${userSegment}`;
  const count = await countChildren(job, `${basePath}/remote.php/dav/${trashPath}`).catch(ignoreHoldfastError);
  if (count !== 0)
    report.notImported(
      "/",
      reasons.trash,
      count === undefined ? "the trash could not be listed" : `${counted(count, "item")} in the trash`,
    );
  report.notImported("/", reasons.otherData, "the whole account");
  if (product !== "nextcloud") await reportSpaces(job, basePath);
}

/** Only Infinite Scale has this API. It keeps project spaces and received shares outside the personal folder. */
async function reportSpaces({ source, report, signal }: Job, basePath: string): Promise<void> {
  const drives = await readJson(source.client, `${basePath}/graph/v1.0/me/drives`, signal).catch((thrown: unknown) => {
    if (!isHoldfastError(thrown) || thrown.kind === "cancelled") throw thrown;
    if (thrown.kind !== "notFound") report.notImported("/", reasons.space, "the spaces could not be listed");
    return undefined;
  });
  for (const drive of Array.isArray(drives?.["value"]) ? (drives["value"] as readonly (Drive | null)[]) : [])
    if (drive?.driveType === "project" || drive?.driveType === "mountpoint")
      report.notImported(String(drive.name), reasons.space, String(drive.root?.webDavUrl));
}

interface Drive {
  readonly name?: string;
  readonly driveType?: string;
  readonly root?: { readonly webDavUrl?: string };
}

async function countChildren({ source, signal }: Job, path: string): Promise<number> {
  let count = 0;
  for await (const { href } of propfind(source.client, { path, depth: "1" }, signal))
    if (positionOf(href, path).kind === "child") count++;
  return count;
}
