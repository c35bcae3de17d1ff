/**
 * Converts between the apps' share settings and Holdfast's roles and link settings. If Holdfast cannot express a
 * setting, the request is refused, so that nobody gets more access than the user intended.
 */
import { dayMs, HoldfastError, includesRole, roles } from "@holdfast/base";
import type { Link } from "@holdfast/proto/model/v1/link";
import { Role } from "@holdfast/proto/model/v1/model";
import { isTrue } from "../parameters.ts";

type Parameters = ReadonlyMap<string, string>;

/** Maps each share type that Holdfast supports to its number in the apps' protocol. */
export const shareTypes = { person: 0, group: 1, link: 3 } as const;

const bits = { read: 1, update: 2, create: 4, delete: 8, share: 16 } as const;
const allBits = bits.read | bits.update | bits.create | bits.delete | bits.share;

/**
 * Responses contain this placeholder instead of a link's password. The iOS app sends the placeholder back with every
 * change, and the password then stays the same.
 */
export const hiddenPassword = "(unchanged password)";

/** Returns the permission bits with which the apps represent a role. */
export function permissionsOfRole(role: number, isFolder: boolean): number {
  const edit = includesRole(role, roles.editor) ? editBitsOf(isFolder) : 0;
  return bits.read | edit | (includesRole(role, roles.manager) ? bits.share : 0);
}

function editBitsOf(isFolder: boolean): number {
  return isFolder ? bits.update | bits.create | bits.delete : bits.update;
}

/** Returns the permission bits with which the apps represent a link. */
export function permissionsOfLink({ isUploadOnly, allowsUploads }: Link): number {
  return isUploadOnly ? bits.create : bits.read | (allowsUploads ? bits.create : 0);
}

/**
 * Returns the role that a request asks for, or undefined if the request states no permissions. Errors: invalidArgument.
 */
export function roleAsked(parameters: Parameters, isFolder: boolean): Role | undefined {
  refuseLimitOnDownloads(parameters);
  const asked = permissionsIn(parameters);
  if (asked === undefined) return undefined;
  // Choose the highest role that grants no more than the request asks for. A request for only some of the editing
  // permissions is refused, because no role matches it.
  const role = [Role.MANAGER, Role.EDITOR, Role.VIEWER].find(
    (candidate) => (permissionsOfRole(candidate, isFolder) & ~asked) === 0,
  );
  if (role === undefined || (role === Role.VIEWER && (asked & editBitsOf(isFolder)) !== 0))
    throw refusal(
      "This combination of permissions is not supported. Allow viewing only, all editing permissions, or all editing permissions and sharing.",
    );
  return role;
}

/**
 * Reads the link settings from a request. Omitted settings are undefined. The password and the expiry date are also
 * undefined if the request repeats their current values. Errors: invalidArgument.
 */
export function linkSettingsAsked(
  parameters: Parameters,
  present?: Link,
): Readonly<{
  isUploadOnly: boolean | undefined;
  allowsUploads: false | undefined;
  password: string | undefined;
  expiresAtMs: bigint | undefined;
}> {
  refuseLimitOnDownloads(parameters);
  const asked = permissionsIn(parameters) ?? (isTrue(parameters.get("publicUpload")) ? bits.create : undefined);
  const access = asked === undefined ? undefined : asked & ~bits.share;
  const isUnchanged = access === undefined || (present !== undefined && access === permissionsOfLink(present));
  if (!isUnchanged && access !== bits.read && access !== bits.create)
    throw refusal(
      "A public link allows either viewing only or uploading only. To let someone edit, share the item with their account.",
    );
  if (access === bits.read && present?.isUploadOnly === true)
    throw refusal("An upload-only link cannot be changed to allow viewing. Create another public link instead.");
  const password = parameters.get("password");
  return {
    isUploadOnly: access === undefined ? undefined : access === bits.create,
    allowsUploads: access === bits.read && present?.allowsUploads === true ? false : undefined,
    password: password === hiddenPassword ? undefined : password,
    expiresAtMs: expiryAsked(parameters, present),
  };
}

/** A share or a link. If the time is absent or 0, it never expires. */
export interface Expiring {
  readonly expiresAtMs?: bigint | undefined;
}

/**
 * Returns the expiry time that a request asks for, or 0 for none. Returns undefined if the request omits the date or
 * repeats the current one. Errors: invalidArgument.
 */
export function expiryAsked(parameters: Parameters, present?: Expiring): bigint | undefined {
  const day = parameters.get("expireDate")?.slice(0, 10);
  const isSameDay = present !== undefined && day === (lastDayOf(present) ?? "");
  return day === undefined || isSameDay ? undefined : endOfDayMs(day);
}

/** Returns the last day on which a share or link works, in UTC, such as "2027-01-17", unless it never expires. */
export function lastDayOf({ expiresAtMs = 0n }: Expiring): string | undefined {
  return expiresAtMs === 0n ? undefined : new Date(Number(expiresAtMs) - 1).toISOString().slice(0, 10);
}

/** Returns the end of a day in UTC. An empty day gives 0, which means "never". */
function endOfDayMs(day: string): bigint {
  if (day === "") return 0n;
  const startMs = /^[2-9]\d{3}-\d\d-\d\d$/.test(day) ? Date.parse(day) : Number.NaN;
  if (Number.isNaN(startMs) || !new Date(startMs).toISOString().startsWith(day))
    throw refusal("The expiry date must be a day such as 2027-01-17.");
  return BigInt(startMs + dayMs);
}

function permissionsIn(parameters: Parameters): number | undefined {
  const text = parameters.get("permissions") ?? "";
  if (text === "") return undefined;
  if (/^\d{1,2}$/.test(text) && Number(text) <= allBits) return Number(text);
  throw refusal(`The permissions must be a number from 0 to ${allBits}.`);
}

function refuseLimitOnDownloads(parameters: Parameters): void {
  const attributes = parameters.get("attributes")?.split("}") ?? [];
  const isLimited = attributes.some(
    (text) => text.includes('"download"') && /"(value|enabled)"\s*:\s*false/.test(text),
  );
  if (isLimited || isTrue(parameters.get("hideDownload")))
    throw refusal("Downloads cannot be turned off. Anyone who can view a file can also download it.");
}

/** Returns the error for an unsupported request. `reason` ends with a full stop. */
export function refusal(reason: string): HoldfastError {
  return new HoldfastError("invalidArgument", `${reason} Nothing was changed.`);
}
