/**
 * Gives photos and videos the dates from Google Takeout's sidecars. A photo and its sidecar are in the same folder, but
 * either of them may have come from a part that was extracted earlier.
 */
import { ignoringKinds, joinBytes } from "@holdfast/base";
import { TaskPool } from "@holdfast/runtime";
import { collect } from "../fs/limits/incoming-bytes.ts";
import { isJsonName, sidecarBytesMax, SidecarIndex, takenAtMsIn } from "./core/takeout.ts";
import type { Attempt } from "./deps.ts";
import type { ExistingFile, Folder } from "./destination.ts";
import type { Layout, PlacedFile } from "./layout.ts";

type Sidecar = PlacedFile | ExistingFile;

const requestLimits = { tasksMax: 32, heldBytesMax: Infinity };

/** An existing photo whose sidecar is about to be stored. */
export interface LateDate {
  readonly file: ExistingFile;
  readonly takenAtMs: number;
}

/** Sets the dates of the new photos in a layout, and returns the dates for existing photos. It stores nothing. */
export async function findPhotoDates(attempt: Attempt, layout: Layout): Promise<readonly LateDate[]> {
  const pool = new TaskPool(requestLimits);
  const lateDates: LateDate[] = [];
  await pool.within(async () => {
    for (const [folder, placed] of layout.filesByFolder) {
      await attempt.yieldToOthers();
      const existing = existingFilesIn(folder);
      const sidecars = indexSidecars(existing, placed);
      if (sidecars === undefined) continue;
      for (const { wantedName, file, item } of placed) {
        await attempt.yieldToOthers();
        if (file.kind !== "new" || file.item !== item || isJsonName(wantedName)) continue;
        const sidecar = sidecars.find(wantedName);
        if (sidecar === undefined) continue;
        await pool.start(0, async () => {
          const takenAtMs = "item" in sidecar ? sidecar.item.takenAtMs : await readTakenAtMs(attempt, sidecar);
          if (takenAtMs === undefined) return;
          file.modifiedAtMs = takenAtMs;
          layout.progress.datedFileCount++;
        });
      }
      // If a photo of this extraction had to be renamed, its sidecar does not describe the file that has its name.
      const displacedNames = new Set(placed.flatMap((one) => (one.file.name === one.wantedName ? [] : one.wantedName)));
      for (const file of existing) {
        await attempt.yieldToOthers();
        const takenAtMs = displacedNames.has(file.name) ? undefined : lateDateOf(file, sidecars);
        if (takenAtMs !== undefined) lateDates.push({ file, takenAtMs });
      }
    }
  });
  return lateDates;
}

/**
 * Sets the dates of existing photos. Call it before their sidecars are stored, because only a new sidecar changes a
 * date. A photo that is locked or was deleted in the meantime keeps its date.
 */
export async function setLateDates(attempt: Attempt, lateDates: readonly LateDate[]): Promise<void> {
  const pool = new TaskPool(requestLimits);
  const set = async ({ file, takenAtMs }: LateDate): Promise<void> => {
    await attempt.files().setAttributes({ id: file.entryId }, { modifiedAtMs: BigInt(takenAtMs) });
    attempt.status.progress.datedFileCount++;
  };
  await pool.within(async () => {
    for (const date of lateDates) await pool.start(0, () => set(date).catch(ignoringKinds("locked", "notFound")));
  });
}

function existingFilesIn({ children }: Folder): readonly ExistingFile[] {
  return [...(children?.values() ?? [])].filter((child) => child.kind === "existing");
}

/** Returns undefined if a folder has no file that could be a sidecar. */
function indexSidecars(existing: readonly ExistingFile[], placed: readonly PlacedFile[]) {
  const stored = existing.filter(({ name, sizeBytes }) => isJsonName(name) && sizeBytes <= sidecarBytesMax);
  const extracted = placed.filter(({ item }) => item.takenAtMs !== undefined);
  if (stored.length + extracted.length === 0) return undefined;
  const index = new SidecarIndex<Sidecar>();
  for (const file of stored) index.add(file.name, file);
  for (const one of extracted) index.add(one.wantedName, one);
  return index;
}

/** Returns the date for an existing photo, unless the user has edited the photo or it already had a sidecar. */
function lateDateOf(photo: ExistingFile, sidecars: SidecarIndex<Sidecar>): number | undefined {
  const sidecar = photo.isEdited || isJsonName(photo.name) ? undefined : sidecars.find(photo.name);
  if (sidecar === undefined || !("item" in sidecar)) return undefined;
  const { file, wantedName, item } = sidecar;
  const isFirstSidecar = file.kind === "new" && file.name === wantedName;
  return isFirstSidecar && item.takenAtMs !== photo.modifiedAtMs ? item.takenAtMs : undefined;
}

async function readTakenAtMs(attempt: Attempt, { entryId }: ExistingFile): Promise<number | undefined> {
  const file = await attempt.files().open({ id: entryId }).catch(ignoringKinds("notFound"));
  if (file === undefined || file.sizeBytes > sidecarBytesMax) return undefined;
  const whole = { offsetBytes: 0, lengthBytes: file.sizeBytes };
  return takenAtMsIn(joinBytes(await collect(file.read(whole, attempt.scope()))));
}
