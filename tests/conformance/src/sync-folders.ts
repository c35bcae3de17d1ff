import { mkdir, mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { CommandLine, testUser, useSharedCluster } from "@holdfast/tests-harness";
import { onTestFinished } from "vitest";

/** Signs in to a new account on the shared cluster, and returns what the tests of `holdfast sync` need. */
export async function prepareSync() {
  const [cluster, folder] = [await useSharedCluster(), await mkdtemp(path.join(tmpdir(), "holdfast-sync-"))];
  onTestFinished(() => rm(folder, { recursive: true }));
  const holdfast = new CommandLine(path.join(folder, "profile"));
  const login = ["login", "--server", cluster.origin, "--email", cluster.user.email, "--password-stdin"];
  await holdfast.ok(login, { input: testUser.password });
  const other = path.join(folder, "other");
  await mkdir(other);
  return {
    holdfast,
    /** A temporary folder, and the folder of a second computer inside it. */
    folder,
    other,
    syncOnce: (root: string) => holdfast.run(["sync", root, "/", "--once"]),
    /** Syncs until `stop` is called or the test ends. */
    startSyncing(root: string) {
      const { promise: interrupt, resolve } = Promise.withResolvers<void>();
      const ended = holdfast.run(["sync", root, "/"], { interrupt });
      const stop = () => {
        resolve();
        return ended;
      };
      onTestFinished(async () => void (await stop()));
      return { ended, stop };
    },
  };
}

/** Returns the content of each file in a synced folder, with one character for each byte. */
export async function filesIn(root: string): Promise<Record<string, string>> {
  const found = (await readdir(root, { recursive: true, withFileTypes: true })).filter((one) => one.isFile());
  const names = found.map(({ parentPath, name }) => path.relative(root, path.join(parentPath, name)));
  const synced = names.filter((name) => !name.startsWith(".holdfast/"));
  const read = async (name: string) => [name, await readFile(path.join(root, name), "latin1")] as const;
  return Object.fromEntries(await Promise.all(synced.map(read)));
}
