import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { runCommand } from "@holdfast/tests-harness";

/** Unpacks and installs a commit of this repository. Returns its folder, which `cleanup` removes. */
export async function installBuild(commit: string, cleanup: AsyncDisposableStack): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-build-"));
  cleanup.defer(() => rm(folder, { recursive: true, force: true }));
  const archive = path.join(folder, "source.tar");
  await runCommand(["git", "-C", path.resolve(import.meta.dirname, "../../../.."), "archive", "-o", archive, commit]);
  await runCommand(["tar", "-xf", archive, "-C", folder]);
  // Any command installs the missing dependencies.
  await runCommand([process.execPath, path.join(folder, "tools/launch.mjs"), "holdfast", "help"]);
  return folder;
}
