import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { ignoreSystemError, nodeFolderNames, parseChecksummed } from "@holdfast/base";

/** A summary of the records that a machine stored before the last recovery. */
export interface EarlierRecords {
  /** The highest version id in those records; 0 if there are none. */
  readonly versionId: number;
  /** The position at which the newest of these records end. It is undefined if there are none, or if it is unknown. */
  readonly position: { readonly idFloor: bigint; readonly changeNumber: bigint } | undefined;
}

/**
 * Summarises the recovery records in a node's folder that date from before the last recovery. `currentIdFloor`
 * identifies the records that were written since that recovery. Returns undefined if the folder is unreadable.
 */
export async function readEarlierRecords(
  nodePath: string,
  currentIdFloor: number,
): Promise<EarlierRecords | undefined> {
  const names = existsSync(nodePath) ? await readdir(nodePath).catch(ignoreSystemError) : [];
  if (names === undefined) return undefined;
  let newest = 0;
  const ends: NonNullable<EarlierRecords["position"]>[] = [];
  for (const name of names.filter(
    (one) => one === nodeFolderNames.recoveryRecords || one.startsWith("labels-before-"),
  )) {
    const text = await readFile(path.join(nodePath, name, nodeFolderNames.recordsPosition), "utf8").catch(
      ignoreSystemError,
    );
    const { versionId, changeNumber, idFloor = currentIdFloor } = parseChecksummed(text ?? "") ?? {};
    if (name === nodeFolderNames.recoveryRecords && idFloor === currentIdFloor) continue;
    if (isCount(idFloor) && isCount(changeNumber))
      ends.push({ idFloor: BigInt(idFloor), changeNumber: BigInt(changeNumber) });
    // Records without a valid position may contain any version.
    const reached = Number.isSafeInteger(versionId) ? Math.abs(Number(versionId)) : Number.MAX_SAFE_INTEGER;
    newest = Math.max(newest, reached);
  }
  ends.sort((left, right) => Number(left.idFloor - right.idFloor || left.changeNumber - right.changeNumber));
  return { versionId: newest, position: ends.at(-1) };
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}
