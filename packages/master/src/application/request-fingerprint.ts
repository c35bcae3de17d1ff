import { crc32 } from "node:zlib";
import { toHex } from "@holdfast/base";
import { rulesOfCommand } from "../domain/features.ts";
import type { DomainCommand } from "../domain/kernel/commands.ts";

/**
 * Distinguishes a retry from a different request with the same request id. It has a CRC-32 for each aspect of the
 * request: the operation and its target, the content, and the parts. An aspect that the request does not state is 0 or
 * missing. Fingerprints are stored with outcomes, so every release must compute the same values. Request ids are
 * separate for each caller, so a forged collision affects only the caller who forged it.
 */
export type RequestFingerprint = readonly number[];

/** Computes the fingerprint from the values that the command's `identify` rule returns. */
export function fingerprintOf(command: DomainCommand): RequestFingerprint {
  const identity = rulesOfCommand(command).identify(command);
  // The command kind is used in place of the content, so that no other command can be mistaken for a file commit.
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
 * Returns a canonical text, which is empty for a default value. An object's fields with default values are left out.
 */
function textOf(value: unknown): string {
  if (value instanceof Uint8Array) return toHex(value);
  if (!value) return "";
  if (typeof value !== "object") return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => [name, textOf(field)]);
  const stated = fields.filter(([, text]) => text !== "");
  return stated.length === 0 ? "" : JSON.stringify(stated);
}
