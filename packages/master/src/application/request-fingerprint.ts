import { crc32 } from "node:zlib";
import { toHex } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { CommandOf, DomainCommand } from "../domain/kernel/commands.ts";

/**
 * Tells a retry from another request with the same request id. It has a CRC-32 for each aspect of the request: what is
 * done where, with which content, and from which parts. An aspect that the request does not state is 0 or missing.
 * Fingerprints are stored with outcomes, so every release must compute the same ones. Each caller has request ids of
 * their own, so a forged collision deceives only its author.
 */
export type RequestFingerprint = readonly number[];

/**
 * The fields of commands that say what the caller wants. All others may differ in a retry: chunk ids, times, salts,
 * tokens, and what a gateway of another release adds.
 */
const identifyingFields = [
  "userId",
  "email",
  "entryId",
  "versionId",
  "uploadId",
  "part",
  "parentId",
  "name",
  "targetParentId",
  "targetName",
  "conflict",
  "sizeBytes",
  "keepExisting",
  "onlyIfEmpty",
  "isKept",
  "ifRevision",
  "ifTag",
  "ifVersionId",
] as const;

/** The fingerprint of a command. A long file has the same one whether it is committed at once or as an upload. */
export function fingerprintOf(command: DomainCommand): RequestFingerprint {
  if (command.kind === "commitFile") return [destinationOf(command), contentOf(command)];
  if (command.kind === "commitUpload") {
    const { wholeFile, sizeBytes, sha256, partSha256s } = command;
    return [
      wholeFile === undefined ? 0 : destinationOf(wholeFile),
      // A gateway asks for the outcome of an earlier attempt before it has read the file.
      sizeBytes === 0 && sha256.length === 0 ? 0 : contentOf(command),
      partSha256s.length === 0 ? 0 : checksum(partSha256s.map((one) => toHex(one)).join("")),
    ];
  }
  // The kind stands in for the content, so that no such command passes as the commit of an upload.
  return [checksum(describe(command)), checksum(command.kind)];
}

/** Whether two requests agree in every aspect that both state. */
export function isSameRequest(one: RequestFingerprint, other: RequestFingerprint): boolean {
  return one.every((aspect, position) => {
    const otherAspect = other[position] ?? 0;
    return aspect === 0 || otherAspect === 0 || aspect === otherAspect;
  });
}

function destinationOf({ parentId, name, conflict, ifVersionId }: Omit<CommandOf<"commitFile">, "kind">): number {
  return checksum(`${parentId}/${name}/${conflict || ConflictPolicy.FAIL}/${ifVersionId ?? ""}`);
}

function contentOf({ sizeBytes, sha256, clientChecksums }: CommandOf<"commitFile" | "commitUpload">): number {
  return crc32(sha256, crc32(`${sizeBytes}/${clientChecksums ?? ""}/`)) || 1;
}

function describe(command: DomainCommand): string {
  if (command.kind === "fleet") return JSON.stringify(command.order, withoutDefaults);
  const fields: Readonly<Record<string, unknown>> = command;
  const stated = identifyingFields.filter((name) => name in fields).map((name) => [name, fields[name]] as const);
  return JSON.stringify(Object.fromEntries(stated), withoutDefaults);
}

/** Leaves out default values, so that a field which a later release adds does not change the fingerprint. */
function withoutDefaults(this: Readonly<Record<string, unknown>>, name: string): unknown {
  // Not the value that `JSON.stringify` passes: it differs between a Buffer and a Uint8Array.
  const field = this[name];
  const value = field instanceof Uint8Array ? toHex(field) : field;
  const isEmpty = Array.isArray(value) && value.length === 0;
  const isDefault = !value || isEmpty || (name === "conflict" && value === ConflictPolicy.FAIL);
  return isDefault ? undefined : value;
}

function checksum(text: string): number {
  return crc32(text) || 1;
}
