import { chmod, mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { readSource } from "../../../../tools/release/source.ts";

/** Set `HOLDFAST_RELEASE_COMMIT` to test release files that were built from another commit. */
export const source = readSource(process.env["HOLDFAST_RELEASE_COMMIT"]);

/** The version that the release must report. */
export const fullVersion = `${source.version}+${source.commit.slice(0, 8)}${source.isModified ? ".modified" : ""}`;

/** Returns the folder with the release files, which the soak builds once for all tests. */
export function releaseFolder(): string {
  const folder = process.env["HOLDFAST_RELEASE_FOLDER"];
  if (folder === undefined) throw new Error("Run this test with npm run soak, or set HOLDFAST_RELEASE_FOLDER.");
  return folder;
}

/** Returns the path of the Debian package for an architecture, as Node.js names it. */
export function packageFile(architecture: string): string {
  return path.join(releaseFolder(), `holdfast_${source.version}_${architecture.replace("x64", "amd64")}.deb`);
}

/** Creates a temporary folder that other users can enter. */
export async function createScratchFolder(): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-release-"));
  await chmod(folder, 0o755);
  return folder;
}
