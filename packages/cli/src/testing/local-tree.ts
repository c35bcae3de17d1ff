import { hash } from "node:crypto";
import { lstatSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";

/** Describes content briefly, so that a failed comparison stays readable. */
export function describeContent(content: Uint8Array | string): string {
  const bytes = Buffer.from(content);
  return bytes.length <= 40 ? bytes.toString() : `${bytes.length} bytes, ${hash("sha256", bytes).slice(0, 16)}`;
}

/** Maps the relative path of everything below a folder to "folder", "link" or `describeContent` of the file. */
export function localTree(folder: string, below = ""): Record<string, string> {
  const tree: Record<string, string> = {};
  for (const name of readdirSync(path.join(folder, below))) {
    const relative = path.join(below, name);
    const info = lstatSync(path.join(folder, relative));
    if (info.isDirectory()) Object.assign(tree, { [relative]: "folder" }, localTree(folder, relative));
    else tree[relative] = info.isFile() ? describeContent(readFileSync(path.join(folder, relative))) : "link";
  }
  return tree;
}
