/** Describes how sync clients differ in the responses that they need. Clients are recognised by their `User-Agent`. */
import { header, type IncomingMessage } from "../http/exchange.ts";

type Client =
  | { readonly kind: "nextcloudDesktop"; readonly major: number; readonly minor: number }
  | { readonly kind: "owncloudDesktop" | "phone" | "rclone" | "other" };

function identify(request: IncomingMessage): Client {
  const userAgent = header(request, "user-agent") ?? "";
  // The desktop clients of both Nextcloud and ownCloud call themselves "mirall".
  const [, major, minor] = /\bmirall\/([0-9]+)\.([0-9]+)/.exec(userAgent) ?? [];
  if (major !== undefined && /owncloud/i.test(userAgent)) return { kind: "owncloudDesktop" };
  if (major !== undefined) return { kind: "nextcloudDesktop", major: Number(major), minor: Number(minor) };
  if (/-(android|ios)\//i.test(userAgent)) return { kind: "phone" };
  return { kind: /\brclone\//.test(userAgent) ? "rclone" : "other" };
}

/** Whether the request comes from the desktop sync client of Nextcloud or ownCloud. */
export function isDesktopClient(request: IncomingMessage): boolean {
  const { kind } = identify(request);
  return kind === "nextcloudDesktop" || kind === "owncloudDesktop";
}

/** Whether the request comes from rclone, which reads only SHA-1 checksums. */
export function isRclone(request: IncomingMessage): boolean {
  return identify(request).kind === "rclone";
}

/**
 * Adapts an error status so that this client retries soon after a temporary failure. A desktop client retries within
 * the same run only after 423, and a phone uploads a photo again only after 503. For ownCloud's client, a refused
 * DELETE becomes 404, so that the client forgets the folder and later downloads it again. After 403 the client would
 * keep trying, and would delete the folder's items individually as soon as any of them changed.
 */
export function statusForClient(status: number, request: IncomingMessage): number {
  // Clients treat a failed listing the same way whatever its status is.
  if (request.method === "PROPFIND") return status;
  if (status === 403 && request.method === "DELETE" && emptiesWhatItMayNotDelete(request)) return 404;
  if (isDesktopClient(request)) return status === 503 ? 423 : status;
  return identify(request).kind === "phone" && status === 500 && request.method !== "GET" ? 503 : status;
}

/**
 * Whether the client uploads only finished files, never the intermediate steps of an application's save. For such a
 * client, a file like "notes.tmp" is a real user file that needs versions and the trash, and every deletion was made by
 * the user.
 */
export function sendsOnlyResults(request: IncomingMessage): boolean {
  return isDesktopClient(request) || identify(request).kind === "phone";
}

/**
 * Whether an upload without a condition means that the client expects the name to be unused. Desktop clients send
 * `If-Match` whenever they replace a file, but send no condition for a new file.
 */
export function expectsFreeName(request: IncomingMessage): boolean {
  return isDesktopClient(request);
}

/**
 * Desktop clients refuse to download a file whose modification time is outside this range, in milliseconds since 1970.
 */
const earliestMs = 1000n;
const latestMs = 0xff_ff_ff_fen * 1000n;

/** Returns a function that clamps a modification time to the range that this client can sync. */
export function modifiedAtMsFor(request: IncomingMessage): (atMs: bigint) => bigint {
  if (!isDesktopClient(request)) return (atMs) => atMs;
  return (atMs) => {
    if (atMs < earliestMs) return earliestMs;
    return atMs > latestMs ? latestMs : atMs;
  };
}

/**
 * Whether the client may delete new local files in a folder that the server reports as read-only. Nextcloud's desktop
 * client 3.16 does this (nextcloud/desktop #10099), while 3.7 and ownCloud's client do not. The untested Nextcloud
 * releases after 3.7 are assumed to do it.
 */
export function deletesWhatItMayNotUpload(request: IncomingMessage): boolean {
  const client = identify(request);
  return client.kind === "nextcloudDesktop" && (client.major > 3 || (client.major === 3 && client.minor > 7));
}

/**
 * Whether the client deletes a folder's contents one by one when the user deletes a folder that lacks the `D`
 * permission. ownCloud's desktop client does this, whereas Nextcloud's client restores the folder with its contents.
 */
export function emptiesWhatItMayNotDelete(request: IncomingMessage): boolean {
  return identify(request).kind === "owncloudDesktop";
}

/**
 * Whether the client deletes files that it has not uploaded yet when one of their parent folders disappears from the
 * server. ownCloud's desktop client does this, but not if the folder is still listed and merely cannot be opened.
 */
export function deletesUnsentFiles(request: IncomingMessage): boolean {
  return identify(request).kind === "owncloudDesktop";
}
