import { mkdir, rm } from "node:fs/promises";
import { HoldfastError, isSystemError, nameCollisionKey } from "@holdfast/base";
import { displayPath } from "./escaped-name.ts";
import { locally } from "./local-failure.ts";
import { joinLocal, temporaryPathBeside } from "./walk-local.ts";

interface Claim {
  readonly localPath: Buffer;
  readonly isFolder: boolean;
}

/**
 * Tracks the names that one download writes into one local folder. Many file systems treat "a.jpg" and "A.JPG" as the
 * same name, so the second file would replace the first.
 */
export class SiblingNames {
  /** The names that have been reserved so far, grouped by `nameCollisionKey`. */
  readonly #claims = new Map<string, readonly Claim[]>();

  /**
   * Reserves a name. Throws `nameTaken` if the file system treats it as equal to an earlier name. Disk errors are
   * passed on.
   */
  async claim(claim: Claim): Promise<void> {
    const { localPath } = claim;
    const key = nameCollisionKey(nameOf(localPath).toString());
    const similar = this.#claims.get(key) ?? [];
    for (const earlier of similar) {
      // Two folders with the same target path are merged, as `cp` would merge them.
      if (claim.isFolder && earlier.isFolder && earlier.localPath.equals(localPath)) return;
      if (!(await locally(localPath, "written", () => areOneName(earlier.localPath, localPath)))) continue;
      throw new HoldfastError(
        "nameTaken",
        `${displayPath(localPath)} would overwrite ${displayPath(earlier.localPath)} from the same download, because this disk treats the two names as equal. Download it under a different name, or use --zip.`,
      );
    }
    this.#claims.set(key, [...similar, claim]);
  }
}

function nameOf(localPath: Buffer): Buffer {
  return localPath.subarray(localPath.lastIndexOf("/") + 1);
}

/**
 * Tests whether the file system treats two names as the same name, by creating both in a temporary folder beside the
 * target files. The test has to run there because naming rules can differ from folder to folder.
 */
async function areOneName(one: Buffer, other: Buffer): Promise<boolean> {
  if (one.equals(other)) return true;
  const probe = temporaryPathBeside(one);
  await mkdir(probe);
  try {
    for (const localPath of [one, other]) await mkdir(joinLocal(probe, nameOf(localPath)));
    return false;
  } catch (thrown) {
    if (isSystemError(thrown) && thrown.code === "EEXIST") return true;
    throw thrown;
  } finally {
    await rm(probe, { recursive: true });
  }
}
