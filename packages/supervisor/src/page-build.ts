import { spawn } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { HoldfastError, ignoreMissingFile, ignoringCodes } from "@holdfast/base";

/** A file in the built page with the hash of its sources. */
const stampName = "source.sha256";

/** Hash of all source files of the page. Every start reads these hundreds, which is cheaper without the thread pool. */
async function pageFingerprint(root: string): Promise<string> {
  const hash = createHash("sha256");
  const names = await readdir(path.join(root, "packages/web"));
  // Generated folders are left out; another build may be changing them.
  const sources = names.filter((name) => !["node_modules", "dist", ".holdfast"].includes(name)).sort();
  const imported = ["base", "proto", "text"].map((name) => `packages/${name}/src`);
  const folders = [...sources.map((name) => `packages/web/${name}`), ...imported];
  for (const folder of [...folders, "pnpm-lock.yaml"]) {
    for (const file of await filesIn(path.join(root, folder)))
      hash.update(path.relative(root, file)).update(readFileSync(file));
  }
  return hash.digest("hex");
}

/** The files below a folder, sorted; a file is itself. */
async function filesIn(place: string): Promise<readonly string[]> {
  try {
    const found = await readdir(place, { recursive: true, withFileTypes: true });
    return found
      .filter((entry) => entry.isFile())
      .map((entry) => path.join(entry.parentPath, entry.name))
      .sort();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOTDIR") return [place];
    throw error;
  }
}

/**
 * Builds `packages/web/dist` if its sources have changed. Returns the folder. It is replaced as a whole, because other
 * processes may build or read it at the same time. Errors: `internal` with the output of the build; the old page stays.
 */
export async function ensurePageBuilt(root: string, nodePath: string, report: (line: string) => void): Promise<string> {
  const web = path.join(root, "packages/web");
  const output = path.join(web, "dist");
  // An image has the page without its sources.
  if (!existsSync(path.join(web, "package.json")) && existsSync(output)) return output;
  const fingerprint = await pageFingerprint(root);
  const built = await readFile(path.join(output, stampName), "utf8").catch(ignoreMissingFile);
  if (built === fingerprint) return output;
  report("Building the web page (once for each version) ...");
  const workshop = path.join(web, ".holdfast", `${process.pid}-${randomBytes(4).toString("hex")}`);
  try {
    const draft = path.join(workshop, "new");
    await mkdir(workshop, { recursive: true });
    await runBuild({ web, nodePath, output: draft });
    await writeFile(path.join(draft, stampName), fingerprint);
    await replaceFolder(output, draft, path.join(workshop, "old"));
  } finally {
    await rm(workshop, { recursive: true, force: true });
  }
  return output;
}

/** Puts `next` in the place of `folder`, whose content goes to `previous`; again when somebody else was faster. */
async function replaceFolder(folder: string, next: string, previous: string): Promise<void> {
  for (;;) {
    await rm(previous, { recursive: true, force: true });
    await rename(folder, previous).catch(ignoringCodes("ENOENT"));
    const isPlaced = await rename(next, folder).then(() => true, ignoringCodes("ENOTEMPTY", "EEXIST"));
    if (isPlaced === true) return;
  }
}

async function runBuild(to: {
  readonly web: string;
  readonly nodePath: string;
  readonly output: string;
}): Promise<void> {
  const vite = path.join(to.web, "node_modules/vite/bin/vite.js");
  await new Promise<void>((resolve, reject) => {
    const child = spawn(to.nodePath, [vite, "build", "--logLevel", "warn", "--outDir", to.output], {
      cwd: to.web,
      stdio: ["ignore", "pipe", "pipe"],
    });
    let output = "";
    const collect = (part: Buffer): void => {
      output = (output + part.toString()).slice(-8_000);
    };
    child.stdout.on("data", collect);
    child.stderr.on("data", collect);
    child.once("error", (cause) =>
      reject(new HoldfastError("internal", `The page could not be built: ${cause.message}`, { cause })),
    );
    child.once("exit", (code) => {
      if (code === 0) resolve();
      else
        reject(
          new HoldfastError(
            "internal",
            `The page could not be built; no data was touched. The builder said:\n${output}`,
          ),
        );
    });
  });
}
