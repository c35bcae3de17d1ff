/**
 * Serves manual locks in the dialect of Nextcloud's files_lock app. Other kinds of lock are not reported, because they
 * change no ETag. A client would not notice that they have ended, and would keep its copy read-only.
 */
import { escapeXml, isHoldfastError } from "@holdfast/base";
import type { Entry, Lock } from "@holdfast/proto/model/v1/model";
import { locksAgainst, manualLockOf } from "../fs/locks.ts";
import { header } from "../http/exchange.ts";
import { placeOf } from "../webdav/addresses.ts";
import { checkConditions } from "../webdav/conditions.ts";
import type { DavRequest, LiveProperty, Resource } from "../webdav/dialect.ts";
import { sendXml } from "../webdav/errors.ts";
import { serveFiles } from "../webdav/serve.ts";
import { appUserIdOf } from "./user-id.ts";

const valuesByName: Readonly<Record<string, (lock: Lock | undefined) => string | undefined>> = {
  "nc:lock": (lock) => (lock === undefined ? "0" : "1"),
  // The type 0 means that a user holds the lock.
  "nc:lock-owner-type": (lock) => lock && "0",
  // The timeout is in seconds from `nc:lock-time`.
  "nc:lock-timeout": (lock) => lock && String(lock.expiresAtMs / 1000n - lock.createdAtMs / 1000n),
  "nc:lock-owner": (lock) => lock && appUserIdOf({ userId: lock.holderId }),
  "nc:lock-owner-displayname": (lock) => lock && escapeXml(lock.holderName),
  "nc:lock-time": (lock) => lock && String(lock.createdAtMs / 1000n),
};

/** The live properties that describe a file's manual lock. */
export const lockProperties = Object.entries(valuesByName).map(([name, valueOf]): LiveProperty<Resource> => ({
  name,
  read: ({ entry }) => valueOf(manualLockOf(entry)),
}));

/** Serves LOCK and UNLOCK. A request without the header `X-User-Lock` is about an ordinary WebDAV lock. */
export async function serveLocking(request: DavRequest): Promise<void> {
  const { exchange, files, caller } = request;
  if (header(exchange.request, "x-user-lock") === undefined) return serveFiles(request);
  const send = (status: number, xml: string) =>
    sendXml(exchange.response, status, `<d:prop xmlns:d="DAV:" xmlns:nc="http://nextcloud.org/ns">${xml}</d:prop>`);
  const place = placeOf(request);
  await checkConditions(request, place);
  const { entryId } = (await files.stat({ path: place.path })).entry;
  if (exchange.request.method === "UNLOCK") {
    const entry = await files.locks.unlockFile(entryId);
    return send(manualLockOf(entry) === undefined ? 200 : 423, propertiesXml(entry));
  }
  try {
    send(200, propertiesXml(await files.locks.lockFile(entryId)));
  } catch (thrown) {
    if (!isHoldfastError(thrown, "locked")) throw thrown;
    const found = await files.stat({ id: entryId });
    if (manualLockOf(found.entry) !== undefined) return send(423, propertiesXml(found.entry));
    // The client shows this name in its error message.
    const holderName = escapeXml(locksAgainst(caller, found)[0]?.holderName ?? "");
    send(423, `<nc:lock-owner-displayname>${holderName}</nc:lock-owner-displayname>`);
  }
}

/** The response has no ETag, because the client would record it as synced without downloading the file. */
function propertiesXml(entry: Entry): string {
  const lock = manualLockOf(entry);
  return Object.entries(valuesByName)
    .map(([name, valueOf]) => `<${name}>${valueOf(lock) ?? ""}</${name}>`)
    .join("");
}
