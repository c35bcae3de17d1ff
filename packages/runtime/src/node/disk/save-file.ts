import { mkdir, readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { ignoringCodes } from "@holdfast/base";
import { writeFileDurably } from "./write-file-durably.ts";

/**
 * Returns the content of a file that only its owner may read. If the file is missing, it is first written durably with
 * the content that `create` returns. File system errors are passed on.
 */
export async function saveFile(file: string, create: () => Promise<string> | string): Promise<string> {
  const saved = await readFile(file, "utf8").catch(ignoringCodes("ENOENT"));
  if (saved !== undefined) return saved;
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  const content = await create();
  await writeFileDurably(file, content);
  return content;
}
