import { execFile } from "node:child_process";
import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const webFolder = fileURLToPath(new URL("../../../packages/web/", import.meta.url));

/** Output folder of `vite build`. */
export const distFolder = join(webFolder, "dist");

let built: Promise<void> | undefined;

/** Builds the web app if its sources have changed. Each process checks only once. */
export function ensureBuiltPage(): Promise<void> {
  return (built ??= buildIfStale());
}

async function buildIfStale(): Promise<void> {
  const builtAtMs = await stat(join(distFolder, "index.html")).then(
    (found) => found.mtimeMs,
    () => 0,
  );
  if (builtAtMs <= (await newestSourceMs())) await buildPage();
}

/** Runs `vite build` with additional arguments and environment variables. */
export async function buildPage(flags: readonly string[] = [], variables: NodeJS.ProcessEnv = {}): Promise<void> {
  const vite = join(webFolder, "node_modules/vite/bin/vite.js");
  const options = { cwd: webFolder, env: { ...process.env, ...variables }, timeout: 120_000 };
  await promisify(execFile)(process.execPath, [vite, "build", ...flags], options);
}

/**
 * Returns the file name of the lazily loaded script that exports `name`. The build names its scripts after their
 * hashes. Throws if there is no such script.
 */
export async function scriptThatExports(name: string): Promise<string> {
  const assetsFolder = join(distFolder, "assets");
  const exported = new RegExp(`export\\{[^}]* as ${name}[,}]`);
  for (const file of await readdir(assetsFolder))
    if (file.endsWith(".js") && exported.test(await readFile(join(assetsFolder, file), "utf8"))) return file;
  throw new Error(`No script of the web app exports ${name}.`);
}

async function newestSourceMs(): Promise<number> {
  let newest = 0;
  const imported = ["../base/src", "../proto/src", "../text/src", "../i18n/src", "../i18n/locales"];
  for (const folder of ["src", "public", "build", ...imported, "."]) {
    const items = await readdir(join(webFolder, folder), { recursive: folder !== ".", withFileTypes: true });
    for (const item of items)
      if (item.isFile() && !item.name.includes(".test."))
        newest = Math.max(newest, (await stat(join(item.parentPath, item.name))).mtimeMs);
  }
  return newest;
}
