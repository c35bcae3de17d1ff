/** Where the apps need different answers. They are told apart by `User-Agent`. */
import { header, type IncomingMessage } from "../http/exchange.ts";

/** The release of a desktop program, such as [3, 16]. All of them, also ownCloud's, call themselves "mirall". */
function desktopReleaseOf(request: IncomingMessage): readonly [major: number, minor: number] | undefined {
  const [, major, minor] = /\bmirall\/([0-9]+)\.([0-9]+)/.exec(header(request, "user-agent") ?? "") ?? [];
  return major === undefined ? undefined : [Number(major), Number(minor)];
}

/** Whether the request comes from the desktop sync client of Nextcloud or ownCloud. */
export function isDesktopClient(request: IncomingMessage): boolean {
  return desktopReleaseOf(request) !== undefined;
}

function isOwncloudDesktop(request: IncomingMessage): boolean {
  return isDesktopClient(request) && /owncloud/i.test(header(request, "user-agent") ?? "");
}

/** Whether the request comes from rclone, which reads only SHA-1 checksums. */
export function isRclone(request: IncomingMessage): boolean {
  return /\brclone\//.test(header(request, "user-agent") ?? "");
}

function isPhone(request: IncomingMessage): boolean {
  return /-(android|ios)\//i.test(header(request, "user-agent") ?? "");
}

/**
 * The status that makes this client try again soon, if `status` is that of trouble in the cluster. A desktop program
 * repeats a request in the same run only after 423. A phone sends a photo again only after 503.
 *
 * A refused DELETE becomes 404 for ownCloud's client, which then forgets the folder and later downloads it again. After 403
 * it would keep trying, and would delete the contents one by one as soon as one of them changed.
 */
export function statusForClient(status: number, request: IncomingMessage): number {
  // For a listing they all do the same, whatever the status is.
  if (request.method === "PROPFIND") return status;
  if (status === 403 && request.method === "DELETE" && emptiesWhatItMayNotDelete(request)) return 404;
  if (desktopReleaseOf(request) !== undefined) return status === 503 ? 423 : status;
  return isPhone(request) && status === 500 && request.method !== "GET" ? 503 : status;
}

/**
 * Whether the client sends only the results of saves, never their steps. A file such as "notes.tmp" is then its user's, and
 * needs versions and the trash. And what it deletes, its user has deleted.
 */
export function sendsOnlyResults(request: IncomingMessage): boolean {
  return desktopReleaseOf(request) !== undefined || isPhone(request);
}

/**
 * Whether an upload without a condition means that the client believes the name to be free. Desktop clients send `If-Match`
 * whenever they replace a file, but no condition for a new one.
 */
export function expectsFreeName(request: IncomingMessage): boolean {
  return desktopReleaseOf(request) !== undefined;
}

/** Desktop programs refuse to download a file whose time is outside these, in ms since 1970. */
const [earliestMs, latestMs] = [1000n, 0xff_ff_ff_fen * 1000n];

/** Returns what gives the modification time that this client is shown: the nearest one that it can sync. */
export function modifiedAtMsFor(request: IncomingMessage): (atMs: bigint) => bigint {
  if (desktopReleaseOf(request) === undefined) return (atMs) => atMs;
  return (atMs) => {
    if (atMs < earliestMs) return earliestMs;
    return atMs > latestMs ? latestMs : atMs;
  };
}

/**
 * Whether the client may delete new local files in a folder that it is told it can't add to. Nextcloud's desktop program
 * 3.16 does (nextcloud/desktop #10099); 3.7 and ownCloud's don't. Releases that were not tried count as if they did.
 */
export function deletesWhatItMayNotUpload(request: IncomingMessage): boolean {
  const [major, minor] = desktopReleaseOf(request) ?? [0, 0];
  return (major > 3 || (major === 3 && minor > 7)) && !isOwncloudDesktop(request);
}

/**
 * Whether the client deletes the contents of a folder one by one when its user has deleted a folder without the permission
 * `D`. ownCloud's desktop client does. Nextcloud's restores the folder with its contents.
 */
export function emptiesWhatItMayNotDelete(request: IncomingMessage): boolean {
  return isOwncloudDesktop(request);
}

/**
 * Whether the client deletes unsent files in the subfolders of a folder that has disappeared from the server. ownCloud's
 * desktop client does. It leaves the folder alone if that is still listed, but cannot be opened.
 */
export function deletesUnsentFiles(request: IncomingMessage): boolean {
  return isOwncloudDesktop(request);
}
