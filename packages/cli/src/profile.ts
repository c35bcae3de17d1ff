import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import path from "node:path";
import { errorCodeOf, HoldfastError } from "@holdfast/base";
import type { Failover } from "./failover.ts";

export interface Profile {
  /** For example "http://127.0.0.1:8080" or "https://example.org/drive"; no trailing slash. */
  readonly server: string;
  /** Bearer token. */
  readonly token: string;
  /** Additional gateways of the same cluster. */
  readonly gateways?: readonly string[];
  /** Only the profile of an open session has this. Its `server` is then whichever gateway the failover has chosen. */
  readonly failover?: Failover;
}

/** Returns the folder in which the command line stores this user's profile and other state. */
export function profileFolder(): string {
  return path.join(process.env["XDG_CONFIG_HOME"] ?? path.join(homedir(), ".config"), "holdfast");
}

function profilePath(): string {
  return path.join(profileFolder(), "profile.json");
}

/** A sign-in that is waiting for a two-factor code. A second run of `login` can finish it. */
export interface PendingSignIn {
  readonly server: string;
  readonly email: string;
  /** The secret from `SecondStep` that proves that the password was accepted. */
  readonly ticket: string;
  /** The `CodeWay.kind` by which the code is expected. */
  readonly way: string;
}

function pendingSignInPath(): string {
  return path.join(profileFolder(), "sign-in.json");
}

/** Returns the stored sign-in; undefined if there is none for this server and account. */
export async function loadPendingSignIn(server: string, email: string): Promise<PendingSignIn | undefined> {
  const stored = await readPrivate<PendingSignIn>(pendingSignInPath());
  return stored?.server === server && stored.email === email ? stored : undefined;
}

/** Stores a sign-in that waits for a code. */
export async function savePendingSignIn(signIn: PendingSignIn): Promise<void> {
  await writePrivate(pendingSignInPath(), signIn);
}

/** Deletes the pending sign-in, if there is one. */
export async function removePendingSignIn(): Promise<void> {
  await rm(pendingSignInPath(), { force: true });
}

/**
 * Reads server and token from `HOLDFAST_SERVER` and `HOLDFAST_TOKEN`, or from the file that `login` wrote. Errors:
 * `unauthenticated`.
 */
export async function loadProfile(): Promise<Profile> {
  const stored = await readPrivate<Profile>(profilePath());
  const server = process.env["HOLDFAST_SERVER"] ?? stored?.server;
  const token = process.env["HOLDFAST_TOKEN"] ?? (server === stored?.server ? stored?.token : undefined);
  if (server === undefined || token === undefined) {
    throw new HoldfastError(
      "unauthenticated",
      "You are not signed in. Run `holdfast login --server URL`, or set HOLDFAST_SERVER and HOLDFAST_TOKEN.",
    );
  }
  const [first = "", ...others] = server.split(",").map(serverAddress);
  return { server: first, token, gateways: server === stored?.server ? (stored.gateways ?? []) : others };
}

/**
 * Checks and normalises a server address, which may include a path. The scheme defaults to `http` if the address has a
 * port (like the address that `npm start` prints), and to `https` otherwise. Throws `invalidArgument` if the address is
 * invalid.
 */
export function serverAddress(server: string): string {
  const scheme = /^[^/]*:\d+(\/|$)/.test(server) ? "http" : "https";
  const url = URL.parse(server.includes("://") ? server : `${scheme}://${server}`);
  const isWeb = url?.protocol === "http:" || url?.protocol === "https:";
  if (isWeb && url.username === "") return url.origin + url.pathname.replace(/\/+$/, "");
  throw new HoldfastError(
    "invalidArgument",
    `"${server}" is not a valid server URL. Use a URL such as http://127.0.0.1:8080.`,
  );
}

/** Reads a JSON file. A damaged file counts as missing, because signing in again replaces it. */
async function readPrivate<T>(file: string): Promise<T | undefined> {
  try {
    return JSON.parse(await readFile(file, "utf8")) as T;
  } catch (error) {
    if (errorCodeOf(error) === "ENOENT" || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Stores the profile. */
export async function saveProfile(profile: Profile): Promise<void> {
  await writePrivate(profilePath(), profile);
}

/** Stores the gateways that a server has announced, but only if `token` belongs to the stored profile. */
export async function rememberGateways(token: string, gateways: readonly string[]): Promise<void> {
  const stored = await readPrivate<Profile>(profilePath());
  if (stored?.token === token && stored.gateways?.join() !== gateways.join())
    await saveProfile({ ...stored, gateways });
}

/** Writes a file that only its owner can read. */
async function writePrivate(file: string, value: object): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true, mode: 0o700 });
  // Write a new file, because other users might have the old one open.
  const draft = `${file}.${process.pid}`;
  await writeFile(draft, `${JSON.stringify(value, undefined, 2)}\n`, { mode: 0o600, flag: "wx" });
  await rename(draft, file);
}

/** Deletes the stored profile, if there is one. */
export async function removeProfile(): Promise<void> {
  await rm(profilePath(), { force: true });
}
