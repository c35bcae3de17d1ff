import { HoldfastError, isSameEmail, phrase } from "@holdfast/base";
import type { Caller } from "../fs/caller.ts";

/** Stands for the caller in a URL that leaves out team folders and shares. It is neither a user id nor an address. */
const myFilesId = "my-files";
const myFilesPattern = new RegExp(`^/remote\\.php/+dav/+(?:files|uploads)/+${myFilesId}(?:/|$)`);

/**
 * Limits a caller to their own files if the path asks for that, so that a mirror cannot delete other people's files.
 */
export function callerAtPath(caller: Caller, sentPath: string): Caller {
  if (!myFilesPattern.test(sentPath)) return caller;
  return { ...caller, access: { ...caller.access, folderId: caller.rootEntryId }, myFilesOf: caller };
}

/**
 * Returns the user id that the apps use for an account. Unlike an e-mail address, the id never changes, and has no
 * characters that different apps would encode differently.
 */
export function appUserIdOf({ userId }: Pick<Caller, "userId">): string {
  return `u${userId}`;
}

/** Throws `denied` unless a decoded name from a URL is the caller's id or e-mail address. */
export function requireOwnId(name: string, caller: Caller): void {
  const ownId = appUserIdOf(caller);
  if (name.trim().toLowerCase() === ownId || isSameEmail(name, caller.email)) return;
  if (name === myFilesId && caller.myFilesOf !== undefined) return;
  const message = `This URL does not belong to your account. Your user id is ${ownId}. Nothing was changed.`;
  throw new HoldfastError("denied", message);
}

/**
 * Throws `unauthenticated` if an app signs in with another account's user id, such as "u7". A user name that is an
 * e-mail address is checked by `authenticateApp`.
 */
export function requireOwnUserName(name: string, caller: Caller): void {
  if (/^u[0-9]+$/.test(name) && name !== appUserIdOf(caller))
    throw new HoldfastError("unauthenticated", phrase("This app password belongs to another account."));
}
