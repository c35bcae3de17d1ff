import { HoldfastError } from "@holdfast/base";
import { LockKind, type Entry, type Lock } from "@holdfast/proto/model/v1/model";
import type { Caller } from "../fs/caller.ts";
import type { EntryInPlace, FileSystem } from "../fs/file-system.ts";
import { header, type Exchange } from "../http/exchange.ts";

/** An authenticated request, with the state of its file when the request began. */
export interface WopiRequest extends EntryInPlace {
  readonly exchange: Exchange;
  readonly caller: Caller;
  /** The caller's files. Changes present `lockToken`. */
  readonly files: FileSystem;
  /** The token for the lock id in `X-WOPI-Lock`, if the request has one. */
  readonly lockToken: string | undefined;
}

const lockIdLengthMax = 1024;
const tokenPrefix = "wopi:";

/** Converts the lock id in a header, which can be any text, to a lock token, which is a URI. Errors: invalidArgument. */
export function lockTokenIn({ request }: Exchange, name: "x-wopi-lock" | "x-wopi-oldlock"): string | undefined {
  const lockId = header(request, name) ?? "";
  if (lockId.length > lockIdLengthMax)
    throw new HoldfastError(
      "invalidArgument",
      `A lock id can have at most ${lockIdLengthMax} characters. Nothing was changed.`,
    );
  return lockId === "" ? undefined : tokenPrefix + Buffer.from(lockId, "latin1").toString("base64url");
}

/** Returns the lock that the office server holds on a file, if there is one. */
export function officeLockOf({ locks }: Entry): Lock | undefined {
  return locks.find(({ kind, isLapsed }) => kind === LockKind.OFFICE && !isLapsed);
}

/** Returns the id of a file's office lock. It is empty if the file is unlocked, or is locked in another way. */
export function lockIdOf(entry: Entry): string {
  return Buffer.from(officeLockOf(entry)?.token.slice(tokenPrefix.length) ?? "", "base64url").toString("latin1");
}
