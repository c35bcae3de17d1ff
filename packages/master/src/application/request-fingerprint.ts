import { crc32 } from "node:zlib";
import { toHex } from "@holdfast/base";
import { rulesOfCommand } from "@holdfast/domain";
import type { DomainCommand } from "@holdfast/domain/kernel";

/**
 * Distinguishes a retry from a different request with the same request id. A fingerprint has one CRC-32 for each aspect
 * of the request: the operation and its target, the content, and the parts. If the request does not specify an aspect,
 * its checksum is 0 or missing.
 *
 * Fingerprints are stored with outcomes, so every release must compute the same values. A CRC is sufficient because
 * each caller has separate request ids, so a forged collision affects only the caller who forged it.
 */
export type RequestFingerprint = readonly number[];

/** Computes the fingerprint from the values that the command's `identify` rule returns. */
export function fingerprintOf(command: DomainCommand): RequestFingerprint {
  const identity = rulesOfCommand(command).identify(command);
  // Commands without content use their kind as the second aspect, so that they cannot be mistaken for a file commit.
  const aspects = "aspects" in identity ? identity.aspects : [identity, [command.kind]];
  return aspects.map((values) => (values === undefined ? 0 : checksum(values)));
}

/** Whether two requests match in every aspect that both of them specify. */
export function isSameRequest(one: RequestFingerprint, other: RequestFingerprint): boolean {
  return one.every((aspect, position) => {
    const otherAspect = other[position] ?? 0;
    return aspect === 0 || otherAspect === 0 || aspect === otherAspect;
  });
}

/**
 * Returns a checksum that is never 0. Trailing default values are skipped, so that the checksum stays the same when a
 * later release adds a value.
 */
function checksum(values: readonly unknown[]): number {
  return crc32(values.map(textOf).join("\0").replace(/\0+$/, "")) || 1;
}

/**
 * Converts a value to a canonical string. A default value becomes the empty string, and fields that have default values
 * are omitted from objects.
 */
function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return toHex(value);
  if (!value) return "";
  if (typeof value !== "object") return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => [name, textOf(field)]);
  const stated = fields.filter(([, text]) => text !== "");
  return stated.length === 0 ? "" : JSON.stringify(stated);
}
