import { spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { errorCodeOf, errorMessageOf, HoldfastError, ignoreMissingFile, ignoringCodes } from "@holdfast/base";

/** The file in the built web app that contains the hash of its sources. */
const stampName = "source.sha256";
/** The maximum length of the output that is shown for a failed build. The end of the output is kept. */
const outputLengthMax = 8000;

/**
 * Hashes all of the web app's source files. There are hundreds of them, and they are read at every start, so the faster
 * synchronous calls are used.
 */
async function pageFingerprint(root: string): Promise<string> {
  const hash = createHash("sha256");
  const names = await readdir(path.join(root, "packages/web"));
  // Generated folders are skipped, because another build may be changing them.
  const sources = names.filter((name) => !["node_modules", "dist", ".holdfast"].includes(name)).sort();
  const imported = ["base/src", "proto/src", "text/src", "i18n/src", "i18n/locales"].map((name) => `packages/${name}`);
  const folders = [...sources.map((name) => `packages/web/${name}`), ...imported];
  for (const folder of [...folders, ...(await helpSources(root)), "pnpm-lock.yaml"]) {
    for (const file of await filesIn(path.join(root, folder)))
      hash.update(path.relative(root, file)).update(readFileSync(file));
  }
  return hash.digest("hex");
}

/** Lists the source files and folders of the documentation site, relative to the repository. */
async function helpSources(root: string): Promise<readonly string[]> {
  const topDocuments = (await readdir(root)).filter((name) => name.endsWith(".md")).sort();
  return [...topDocuments, "compose/README.md", "docs", "packages/help/src", "packages/help/browser"];
}

/** Returns the sorted files below a folder, or the path itself if it is a file. */
async function filesIn(place: string): Promise<readonly string[]> {
  try {
    const found = await readdir(place, { recursive: true, withFileTypes: true });
    return found
      .filter((entry) => entry.isFile())
      .map((entry) => path.join(entry.parentPath, entry.name))
      .sort();
  } catch (error) {
    if (errorCodeOf(error) === "ENOTDIR") return [place];
    throw error;
  }
}

/**
 * Builds `packages/web/dist` if its sources have changed, and returns its path. The folder is replaced as a whole,
 * because other processes may build or read it at the same time. If the build fails, the previous build is kept, and an
 * `internal` error with the build output is thrown.
 */
export async function ensurePageBuilt(root: string, nodePath: string, report: (line: string) => void): Promise<string> {
  const web = path.join(root, "packages/web");
  const output = path.join(web, "dist");
  // A release has the built web app without its sources.
  if (existsSync(path.join(root, "release.json"))) return output;
  const fingerprint = await pageFingerprint(root);
  if ((await readStamp(output)) === fingerprint) return output;
  report("Building the web app (once for each version) ...");
  const scratch = path.join(web, ".holdfast", `${process.pid}-${randomBytes(4).toString("hex")}`);
  try {
    const draft = path.join(scratch, "new");
    await mkdir(scratch, { recursive: true });
    await runBuild(web, nodePath, ["node_modules/vite/bin/vite.js", "build", "--logLevel", "warn", "--outDir", draft]);
    await runBuild(root, nodePath, ["packages/help/src/main.ts", path.join(draft, "help")]);
    await writeFile(path.join(draft, stampName), fingerprint);
    await placeBuild(output, draft, path.join(scratch, "old"));
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  return output;
}

/** Returns the hash of the sources of a built web app, or undefined if the folder does not have one. */
function readStamp(folder: string): Promise<string | undefined> {
  return readFile(path.join(folder, stampName), "utf8").catch(ignoreMissingFile);
}

/**
 * Moves the build in `next` to `folder`, and an outdated build in that place to `previous`. If another process has
 * built the same sources in the meantime, its build stays, because that process may already be reading it.
 */
async function placeBuild(folder: string, next: string, previous: string): Promise<void> {
  const fingerprint = await readStamp(next);
  for (;;) {
    await rm(previous, { recursive: true, force: true });
    // The stamp is read second, so that a build that arrives between the two checks is not taken for an outdated one.
    const isOccupied = existsSync(folder);
    if ((await readStamp(folder)) === fingerprint) return;
    if (isOccupied) await rename(folder, previous).catch(ignoringCodes("ENOENT"));
    const isPlaced = await rename(next, folder).then(() => true, ignoringCodes("ENOTEMPTY", "EEXIST"));
    if (isPlaced === true) return;
  }
}

/** Runs a Node.js script in the folder `cwd`, and throws an error with its output if it fails. */
async function runBuild(cwd: string, nodePath: string, parameters: readonly string[]): Promise<void> {
  const child = spawn(nodePath, parameters, { cwd, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  const collect = (part: Buffer): void => {
    output = (output + part.toString()).slice(-outputLengthMax);
  };
  child.stdout.on("data", collect);
  child.stderr.on("data", collect);
  // Wait for "close" rather than "exit", which can come before the last output.
  await once(child, "close").catch((cause: unknown) => {
    throw new HoldfastError("internal", `The web app could not be built: ${errorMessageOf(cause)}`, { cause });
  });
  if (child.exitCode === 0) return;
  throw new HoldfastError(
    "internal",
    `The web app could not be built. Your data was not changed. Build output:\n${output}`,
  );
}
