import { execFile } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { repository } from "@holdfast/tests-harness";
import { ensurePageBuilt } from "../../../packages/supervisor/src/page-build.ts";

const webFolder = join(repository, "packages/web");

/** Output folder of `vite build`. */
export const distFolder = join(webFolder, "dist");

let built: Promise<string> | undefined;

/** Builds the web app if its sources have changed. Each process checks only once. */
export function ensureBuiltPage(): Promise<string> {
  return (built ??= ensurePageBuilt(repository, process.execPath, console.log));
}

/** Runs `vite build` with additional arguments and environment variables. */
export async function buildPage(flags: readonly string[], variables: NodeJS.ProcessEnv): Promise<void> {
  const vite = join(webFolder, "node_modules/vite/bin/vite.js");
  const options = { cwd: webFolder, env: { ...process.env, ...variables } };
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
