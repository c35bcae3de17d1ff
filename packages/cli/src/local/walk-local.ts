import { randomBytes } from "node:crypto";
import type { BigIntStats, Dir, Dirent } from "node:fs";
import { lstat, opendir, stat } from "node:fs/promises";
import { HoldfastError, ignoreSystemError, isSystemError, keptModifiedAtMs, nameBytesMax } from "@holdfast/base";
import { displayPath, escapeName, escapeNameWhole, unescapeName } from "./escaped-name.ts";
import { localFailure } from "./local-failure.ts";
import { chooseLocal, type LinkPolicy } from "./plan.ts";

/** A local folder that is uploaded. */
export interface LocalFolder {
  readonly path: Buffer;
  /** The folder's name on the server. */
  readonly name: string;
  /** The parent folder, or undefined for a folder that was named on the command line. */
  readonly parent: LocalFolder | undefined;
  readonly modifiedAtMs: number;
  /** The folder's device and inode numbers, which are used to detect loops of symbolic links. */
  readonly identity: string;
  /**
   * The uploader sets this flag if the folder could not be created on the server. The walk then skips the rest of it.
   */
  isGivenUp: boolean;
}

/** One result of walking a local folder. A folder is yielded before its contents. */
export type Found =
  | { readonly kind: "folder"; readonly folder: LocalFolder }
  | { readonly kind: "file"; readonly folder: LocalFolder; readonly path: Buffer; readonly name: string }
  /** An item that is skipped. The message of `failure` includes its path. */
  | { readonly kind: "leftOut"; readonly path: Buffer; readonly failure: HoldfastError };

/** The folder at which a walk starts, and how the walk handles symbolic links. */
export interface WalkStart {
  readonly path: Buffer;
  readonly name: string;
  readonly parent: LocalFolder | undefined;
  readonly links: LinkPolicy;
}

/**
 * Yields everything in a folder, reading one directory at a time. Errors are yielded as `leftOut`, and the walk
 * continues.
 */
export async function* walkLocal(start: WalkStart): AsyncGenerator<Found, void, undefined> {
  const { path, name, parent, links } = start;
  let folder: LocalFolder;
  let listing: Dir;
  try {
    const info = await stat(path, { bigint: true });
    const identity = identityOf(info);
    for (let above = parent; above !== undefined; above = above.parent) {
      if (above.identity === identity) return yield leftOut(path, "is a symbolic link to one of its parent folders");
    }
    const modifiedAtMs = keptModifiedAtMs(Number(info.mtimeMs));
    folder = { path, name, parent, modifiedAtMs, identity, isGivenUp: false };
    // The cast is necessary because Node's type declarations omit the "buffer" encoding.
    listing = await opendir(path, { encoding: "buffer" as BufferEncoding });
  } catch (thrown) {
    return yield { kind: "leftOut", path, failure: localFailure(thrown, path, "read") };
  }
  // Close the directory even if the consumer stops at the next `yield`, before the loop below has started.
  await using opened = listing;
  yield { kind: "folder", folder };
  try {
    for await (const entry of opened as unknown as AsyncIterable<Dirent<Buffer>>) {
      if (folder.isGivenUp) return;
      yield* lookAt(folder, entry, links);
    }
  } catch (thrown) {
    if (!isSystemError(thrown)) throw thrown;
    yield { kind: "leftOut", path, failure: localFailure(thrown, path, "read") };
  }
}

async function* lookAt(
  folder: LocalFolder,
  entry: Dirent<Buffer>,
  links: LinkPolicy,
): AsyncGenerator<Found, void, undefined> {
  const path = joinLocal(folder.path, entry.name);
  const isTyped = entry.isDirectory() || entry.isFile() || entry.isSymbolicLink() || entry.isFIFO() || entry.isSocket();
  let choice;
  try {
    // Some file systems do not report types in directory listings.
    choice = chooseLocal(infoOf(isTyped ? entry : await lstat(path)), links);
    if (choice.kind === "follow") choice = chooseLocal(infoOf(await stat(path)), links);
  } catch (thrown) {
    const isDangling = entry.isSymbolicLink() && isSystemError(thrown) && thrown.code === "ENOENT";
    if (isDangling) return yield leftOut(path, "is a broken symbolic link");
    return yield { kind: "leftOut", path, failure: localFailure(thrown, path, "read") };
  }
  if (choice.kind === "ignore") return;
  if (choice.kind === "leaveOut") return yield leftOut(path, `is ${choice.reason}`);
  const name = await remoteNameOf(folder.path, entry.name);
  const lengthBytes = Buffer.byteLength(name);
  if (lengthBytes > nameBytesMax) {
    return yield leftOut(path, `has a name that is too long (${lengthBytes} bytes; the limit is ${nameBytesMax})`);
  }
  if (choice.kind === "folder") yield* walkLocal({ path, name, parent: folder, links });
  else yield { kind: "file", folder, path, name };
}

/**
 * Returns the name to use on the server. Normally, a name is simply converted to Unicode NFC. If another local file
 * already has that NFC name, the name is escaped instead, so that the two files do not overwrite each other.
 */
async function remoteNameOf(folder: Buffer, local: Buffer): Promise<string> {
  const name = escapeName(local);
  const back = unescapeName(name);
  if (back.equals(local)) return name;
  const [own, neighbour] = await Promise.all(
    [local, back].map((one) => lstat(joinLocal(folder, one), { bigint: true }).catch(ignoreSystemError)),
  );
  // Some file systems ignore Unicode normalisation, so both names may refer to the same file.
  const isAlone = own === undefined || neighbour === undefined || identityOf(own) === identityOf(neighbour);
  return isAlone ? name : escapeNameWhole(local);
}

/** Joins a folder and a name, both as bytes. */
export function joinLocal(folder: Uint8Array, name: Uint8Array): Buffer {
  return Buffer.concat([folder, Buffer.from(folder.at(-1) === 0x2f ? "" : "/"), name]);
}

/** Returns a random path in the same folder. Its name is short, because file systems limit names to 255 bytes. */
export function temporaryPathBeside(path: Buffer): Buffer {
  const name = Buffer.from(`.holdfast-${randomBytes(6).toString("hex")}`);
  return Buffer.concat([path.subarray(0, path.lastIndexOf("/") + 1), name]);
}

function identityOf({ dev, ino }: BigIntStats): string {
  return `${dev}:${ino}`;
}

function leftOut(path: Buffer, why: string): Found {
  return { kind: "leftOut", path, failure: new HoldfastError("precondition", `${displayPath(path)} ${why}.`) };
}

function infoOf(entry: Pick<Dirent, "isDirectory" | "isFile" | "isSymbolicLink" | "isFIFO" | "isSocket">) {
  return {
    isFolder: entry.isDirectory(),
    isFile: entry.isFile(),
    isLink: entry.isSymbolicLink(),
    isPipe: entry.isFIFO(),
    isSocket: entry.isSocket(),
  };
}
