import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import type { Build } from "../versus/holdfast.ts";

/** One build at one size. */
export interface Trial {
  readonly build: Build;
  /** The build that writes the data. Every measured build gets a copy of it. */
  readonly writer: Build;
  readonly fileCount: number;
  /** The folder that keeps all fixtures between runs. */
  readonly folder: string;
}

/** Measured values, by a description that includes their unit. */
export type Figures = Readonly<Record<string, number>>;

export const timeoutMs = 3_600_000;
export const run = promisify(execFile);

/** Fills a folder with `create`, unless an earlier run has completed it. Returns the folder. */
export async function ensureFixture(folder: string, create: (folder: string) => Promise<unknown>): Promise<string> {
  const marker = path.join(folder, "complete");
  if (existsSync(marker)) return folder;
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const startedAtMs = performance.now();
  await create(folder);
  await writeFile(marker, "");
  console.log(`Created ${folder} in ${Math.round((performance.now() - startedAtMs) / 1000)} s.`);
  return folder;
}

/** Returns the size of a file, or of the files in a folder, in bytes. `flags` are passed to `du`. */
export async function sizeOf(file: string, ...flags: readonly string[]): Promise<number> {
  return Number.parseInt((await run("du", ["-sb", ...flags, file])).stdout, 10);
}
