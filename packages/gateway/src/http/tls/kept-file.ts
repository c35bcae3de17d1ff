import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { writeFileDurably } from "@holdfast/runtime/node";

/** Reads a secret file; the first call makes it with the result of `create`. Errors: those of the file system. */
export async function keepFile(file: string, create: () => Promise<string> | string): Promise<string> {
  if (existsSync(file)) return readFile(file, "utf8");
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const content = await create();
  await writeFileDurably(file, content);
  return content;
}
