// A release is first described as a list of files. The folder, the tarball, the Debian package and the container image
// are all written from that list, so they cannot differ, and none of them depends on the builder's umask or clock.
import { constants, readdirSync, readFileSync } from "node:fs";
import { chmod, copyFile, mkdir, rm, symlink, writeFile } from "node:fs/promises";
import path from "node:path";

/** One item of a release. `path` is relative and uses slashes. */
export type ReleaseFile = { readonly path: string } & (
  | { readonly kind: "copy"; readonly source: string; readonly mode: number }
  | { readonly kind: "content"; readonly content: Buffer; readonly mode: number }
  | { readonly kind: "link"; readonly target: string }
  | { readonly kind: "folder"; readonly mode: number; readonly ownerId?: number }
);

/** The permissions that the files of a release can have. */
export const modes = { data: 0o644, executable: 0o755, folder: 0o755 } as const;

/** A problem that the person who builds the release has to solve. It is printed without a stack trace. */
export class ReleaseError extends Error {}

/** Describes a copy of the file `source`. */
export function copyOf(source: string, to: string, mode: number = modes.data): ReleaseFile {
  return { path: to, kind: "copy", source, mode };
}

/** Describes a generated file. */
export function fileWith(content: string | Buffer, to: string, mode: number = modes.data): ReleaseFile {
  return { path: to, kind: "content", content: Buffer.from(content), mode };
}

/** Describes a symbolic link. Both paths are relative to the top folder, and the link stays valid if that is moved. */
export function linkTo(target: string, at: string): ReleaseFile {
  return { path: at, kind: "link", target: path.posix.relative(path.posix.dirname(at), target) };
}

/** Lists the regular files below a folder as sorted relative paths. `node_modules` folders are skipped. */
export function listFiles(folder: string): readonly string[] {
  const names = readdirSync(folder, { withFileTypes: true }).flatMap((item) => {
    if (item.isFile()) return [item.name];
    if (!item.isDirectory() || item.name === "node_modules") return [];
    return listFiles(path.join(folder, item.name)).map((name) => `${item.name}/${name}`);
  });
  return names.sort();
}

/** Describes copies of the files below `source` whose relative path passes `isWanted`. */
export function copiesOf(source: string, to: string, isWanted = (_name: string) => true): readonly ReleaseFile[] {
  return listFiles(source)
    .filter(isWanted)
    .map((name) => copyOf(path.join(source, name), `${to}/${name}`));
}

/** Moves files into a subfolder. */
export function below(folder: string, files: readonly ReleaseFile[]): readonly ReleaseFile[] {
  return files.map((file) => ({ ...file, path: `${folder}/${file.path}` }));
}

/** Returns the bytes of a regular file, and no bytes for a folder or a link. */
export function contentOf(file: ReleaseFile): Buffer {
  if (file.kind === "copy") return readFileSync(file.source);
  return file.kind === "content" ? file.content : Buffer.alloc(0);
}

/** Adds the missing folders, and sorts the result so that each folder precedes its content. Throws on a duplicate. */
export function withFolders(files: readonly ReleaseFile[]): readonly ReleaseFile[] {
  const byPath = new Map<string, ReleaseFile>();
  for (const file of files) {
    if (byPath.has(file.path)) throw new Error(`${file.path} is in the release twice`);
    byPath.set(file.path, file);
  }
  for (const file of files) {
    for (let at = path.posix.dirname(file.path); at !== "." && !byPath.has(at); at = path.posix.dirname(at))
      byPath.set(at, { path: at, kind: "folder", mode: modes.folder });
  }
  return [...byPath.values()].sort((left, right) => (left.path < right.path ? -1 : 1));
}

/** Replaces `folder` with the given files. */
export async function writeFolder(folder: string, files: readonly ReleaseFile[]): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  await chmod(folder, modes.folder);
  for (const file of withFolders(files)) {
    const place = path.join(folder, file.path);
    if (file.kind === "link") {
      await symlink(file.target, place);
      continue;
    }
    if (file.kind === "folder") await mkdir(place);
    else if (file.kind === "copy") await copyFile(file.source, place, constants.COPYFILE_FICLONE);
    else await writeFile(place, file.content);
    await chmod(place, file.mode);
  }
}
