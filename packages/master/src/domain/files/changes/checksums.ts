import { combineCrc32, ok, type ChecksummedLength } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { entryTable } from "../tree/entries.ts";
import { readVersion, writeVersion } from "../tree/versions.ts";

const versionsMax = 1000;

/** CRC-32 of pieces that follow each other; undefined when that of one is not known. */
export function checksumOf(
  pieces: readonly { readonly crc32?: number | undefined; readonly lengthBytes: number }[],
): number | undefined {
  const known = pieces.filter((piece): piece is ChecksummedLength => piece.crc32 !== undefined);
  return known.length === pieces.length ? combineCrc32(known) : undefined;
}

/** Stores the CRC-32 that was computed for versions without one. */
export function decideSaveChecksums(tables: TableReader, { versions }: CommandOf<"keepChecksums">): DecideResult {
  if (versions.length > versionsMax) return invalid(`At most ${versionsMax} checksums can be kept at once`);
  const events: DomainEvent[] = [];
  for (const { versionId, crc32 } of versions) {
    const version = readVersion(tables, versionId);
    if (version === undefined || version.crc32 !== undefined) continue;
    events.push({ kind: "versionChecksummed", versionId, crc32 });
  }
  return ok({ events, outcome: {} });
}

/** The version is what it was; its checksum is known from now on. */
export function evolveVersionChecksummed(tables: Tables, event: EventOf<"versionChecksummed">): void {
  const version = readVersion(tables, event.versionId);
  if (version !== undefined) writeVersion(tables, event.versionId, { ...version, crc32: event.crc32 });
}

/** Stores the SHA-256 and the SHA-1 that a gateway has computed for a version, unless it has them already. */
export function decideSaveVersionHash(
  tables: TableReader,
  { versionId, sha256, sha1Hex }: CommandOf<"saveVersionHash">,
): DecideResult {
  if (sha256.length !== 32) return invalid("A SHA-256 has 32 bytes");
  if (sha1Hex !== undefined && !/^[0-9a-f]{40}$/.test(sha1Hex)) return invalid("A SHA-1 has 40 hex digits");
  const version = readVersion(tables, versionId);
  if (version === undefined) return unchanged;
  const { clientChecksums: stated = "" } = version;
  const hashed = {
    kind: "versionHashed",
    versionId,
    sha256: version.sha256.length > 0 ? version.sha256 : sha256,
  } as const;
  if (sha1Hex !== undefined && !/(^| )SHA1:/.test(stated))
    return decided({ ...hashed, clientChecksums: `${stated} SHA1:${sha1Hex}`.trim() });
  return version.sha256.length === 0 ? decided(hashed) : unchanged;
}

/** Stores the checksums in the version, and in its file if the version is current. No ETag changes. */
export function evolveVersionHashed(tables: Tables, event: EventOf<"versionHashed">): void {
  const { versionId, sha256, clientChecksums } = event;
  const checksums = { sha256, ...(clientChecksums !== undefined && { clientChecksums }) };
  const version = readVersion(tables, versionId);
  if (version === undefined) return;
  writeVersion(tables, versionId, { ...version, ...checksums });
  const file = tables.get(entryTable, [version.entryId]);
  if (file?.versionId === versionId) tables.set(entryTable, [version.entryId], { ...file, ...checksums });
}

/** The refusal of checksums that can't be kept; otherwise undefined. The form is that of ownCloud's `OC-Checksum`. */
export function checkClientChecksums(
  checksums: string | undefined,
): { readonly ok: false; readonly error: Refusal } | undefined {
  if (checksums === undefined) return undefined;
  if (checksums.length > 512 || !checksums.split(" ").every((one) => /^[\w-]+:[\w+/=-]+$/.test(one)))
    return invalid('Checksums are written as "SHA1:value MD5:value", in at most 512 characters');
  return undefined;
}
