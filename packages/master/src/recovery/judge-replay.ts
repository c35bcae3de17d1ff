/** Decides whether a replay has restored everything that the archives know of. */
import type { SuspensionReason } from "@holdfast/base";
import { descendsFrom } from "@holdfast/domain/accounts";
import { knownVersionCounter } from "@holdfast/domain/cluster";
import { readCounter } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import type { ReadableArchive } from "./install-base.ts";
import { positionOf } from "./judge-recovery.ts";
import type { Replay } from "./replay-archives.ts";

/** Something that the administrator must know about a restore. */
export interface ReplayFinding {
  /** Set if revocations may have been lost. */
  readonly flaw?: SuspensionReason;
  readonly warning: string;
}

const addArchives =
  "To restore more, stop Holdfast, and repeat the restore with --restore-archive and a copy of another machine's node-1/archive folder.";

/** Returns the findings about the replayed tables, the most serious first. There are none if the restore is complete. */
export function* judgeReplay(
  tables: TableReader,
  archives: readonly ReadableArchive[],
  replay: Replay,
): Generator<ReplayFinding> {
  const { epoch, index } = positionOf(tables);
  if (replay.hasWrongDigest)
    yield {
      flaw: "recordsDamaged",
      warning:
        "The restored metadata does not match the checksum that the lost masters recorded. Restore with the version of Holdfast that they ran, or choose an earlier time with --restore-until.",
    };
  if (replay.hasReachedTime) return;
  for (const archive of archives) {
    const { path, reached, end } = archive;
    const ending = end === undefined ? "" : `It ends at ${new Date(end.atMs).toISOString()}. `;
    const choice = `${ending}To restore that history instead, repeat the restore with --restore ${path}`;
    if (replay.diverged.has(archive) || (reached?.epoch ?? 0) > epoch)
      yield {
        flaw: "recordsNewer",
        warning: `${path} contains a later or different history of this cluster, which was not restored. ${choice}`,
      };
    else if (end !== undefined && end.epoch < epoch) {
      const hasNewerFiles = end.versionId > readCounter(tables, knownVersionCounter);
      if (hasNewerFiles || !descendsFrom(tables, { epoch: end.epoch, index: end.accessIndex }))
        yield {
          warning: `${path} contains changes that an earlier restore skipped, and this restore skips them too. ${choice}`,
        };
    }
  }
  const sameLog = archives.filter((archive) => archive.reached?.epoch === epoch && !replay.diverged.has(archive));
  const finding = findGap(sameLog, index, replay) ?? findUnknownEnd(sameLog, index, replay);
  if (finding !== undefined) yield finding;
}

function findGap(archives: readonly ReadableArchive[], index: number, replay: Replay): ReplayFinding | undefined {
  const known = archives.flatMap(({ reached, end }) => [reached?.index ?? 0, end?.accessIndex ?? 0]);
  const lastIndex = Math.max(replay.diverged.size === 0 ? replay.seenIndex : 0, ...known);
  if (lastIndex <= index) return undefined;
  const endMs = Math.max(0, ...archives.map(({ end }) => end?.atMs ?? 0));
  const until = endMs === 0 ? "" : `, which were made until ${new Date(endMs).toISOString()},`;
  return {
    flaw: "recordsDamaged",
    warning: `The log archive is damaged or incomplete. The changes in log entries ${index + 1} to ${lastIndex}${until} were not restored. ${addArchives}`,
  };
}

/** An archive that has lost its last segments looks intact, so only `position.json` proves where the log ended. */
function findUnknownEnd(
  archives: readonly ReadableArchive[],
  index: number,
  replay: Replay,
): ReplayFinding | undefined {
  const current = archives.filter(({ isSetAside }) => !isSetAside);
  const provenIndex = Math.max(-1, ...current.map(({ end }) => end?.index ?? -1));
  const damaged = current.find(({ end }) => end === undefined);
  if (damaged !== undefined && provenIndex < index)
    return {
      flaw: "recordsDamaged",
      warning: `The file position.json in ${damaged.path} is missing or damaged, so it is unknown whether there were later changes. ${addArchives}`,
    };
  if (provenIndex >= replay.baseIndex) return undefined;
  return {
    flaw: "recordsMissing",
    warning: `No current log archive continues from this point, so any later changes were not restored. ${addArchives}`,
  };
}
