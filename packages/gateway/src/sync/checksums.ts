/**
 * Provides file checksums to sync clients. If there is no checksum, a desktop client assumes that two files with the
 * same size and modification time are identical. A difference between the local file and the server's file would then
 * never be noticed.
 */
import { escapeXml, toHex } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { hasChecksum } from "../fs/file-hasher.ts";
import type { XmlName } from "../http/xml-parser.ts";
import type { DavRequest, LiveProperty, PrepareEntries, Resource } from "../webdav/dialect.ts";
import { isFolder } from "../webdav/properties.ts";
import { isDesktopClient, isRclone } from "./clients.ts";

/** The maximum total time for which one listing waits for checksums. */
const waitMsMax = 5000;

/**
 * The placeholder that desktop clients see until a file's checksum is known. The placeholder matches no content, so a
 * client that already has a local copy downloads the file and compares the bytes. Clients verify downloads against the
 * `OC-Checksum` header, which never contains the placeholder.
 */
const pendingChecksum = "ADLER32:pending";

/**
 * Returns the checksums that were uploaded with a file. Clients compare only SHA-1, SHA-256 and MD5, so if none of
 * these was uploaded, the file's SHA-256 is added. Returns undefined if the SHA-256 is needed but is not known yet.
 */
export function checksumsOf({ clientChecksums = "", sha256 }: Entry): string | undefined {
  if (/(^| )(SHA1|SHA256|MD5):/.test(clientChecksums)) return clientChecksums;
  return sha256.length === 0 ? undefined : `SHA256:${toHex(sha256)} ${clientChecksums}`.trim();
}

/** The property `oc:checksums`. */
export const checksumsProperty: LiveProperty<Resource> = {
  name: "oc:checksums",
  async prepare({ exchange }) {
    const fallback = isDesktopClient(exchange.request) ? pendingChecksum : undefined;
    return ({ entry }) => {
      const checksums = isFolder(entry) ? undefined : (checksumsOf(entry) ?? fallback);
      return checksums && `<oc:checksum>${escapeXml(checksums)}</oc:checksum>`;
    };
  },
};

/**
 * Implements `Dialect.prepareEntries`: computes the missing checksums of a listing, if the request asks for checksums.
 */
export function prepareEntries(
  { hasher, caller, clock, exchange }: DavRequest,
  names: readonly XmlName[],
): PrepareEntries | undefined {
  if (!names.some(({ name }) => name === "checksums")) return undefined;
  const deadlineMs = clock.monotonicMs() + waitMsMax;
  const algorithm = isRclone(exchange.request) ? "sha1" : "sha256";
  const lacksChecksum = (entry: Entry) =>
    !isFolder(entry) && (algorithm === "sha1" ? !hasChecksum(entry, algorithm) : checksumsOf(entry) === undefined);
  return (entries) =>
    hasher.fill(caller, entries.filter(lacksChecksum), { algorithm, waitMsMax: deadlineMs - clock.monotonicMs() });
}
