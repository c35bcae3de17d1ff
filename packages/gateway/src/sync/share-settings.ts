/**
 * Converts between the apps' share settings and Holdfast's roles and link settings. Nobody ever gets more access than
 * was requested: a setting that Holdfast cannot express is refused.
 */
import { dayMs, HoldfastError, roles } from "@holdfast/base";
import type { Link } from "@holdfast/proto/model/v1/link";
import { Role } from "@holdfast/proto/model/v1/model";
import { isTrue } from "./parameters.ts";

type Parameters = ReadonlyMap<string, string>;

/** The kinds of shares that exist here, by the apps' numbers. */
export const shareTypes = { person: 0, group: 1, link: 3 } as const;

const bits = { read: 1, update: 2, create: 4, delete: 8, share: 16 } as const;

/**
 * The placeholder for a link's password in answers. The iOS app sends it back with every change, meaning "unchanged".
 */
export const hiddenPassword = "(unchanged password)";

/** The apps' permission bits for a role. */
export function permissionsOfRole(role: number, isFolder: boolean): number {
  const edit = role >= roles.editor ? editBitsOf(isFolder) : 0;
  return bits.read | edit | (role >= roles.manager ? bits.share : 0);
}

function editBitsOf(isFolder: boolean): number {
  return isFolder ? bits.update | bits.create | bits.delete : bits.update;
}

/** The apps' permission bits for a link. */
export function permissionsOfLink({ isUploadOnly }: Link): number {
  return isUploadOnly ? bits.create : bits.read;
}

/** The role that a request asks for; undefined if it names none. Errors: invalidArgument. */
export function roleAsked(parameters: Parameters, isFolder: boolean): Role | undefined {
  refuseLimitOnDownloads(parameters);
  if (parameters.get("expireDate")) throw refusal("Only links can have an end date.");
  const asked = permissionsIn(parameters);
  if (asked === undefined) return undefined;
  // This is the highest role that grants nothing beyond the request. Editing is granted completely or not at all.
  const role = [Role.MANAGER, Role.EDITOR, Role.VIEWER].find(
    (one) => (permissionsOfRole(one, isFolder) & ~asked) === 0,
  );
  if (role === undefined || (role === Role.VIEWER && (asked & editBitsOf(isFolder)) !== 0))
    throw refusal("People can either view, or edit with all that belongs to it, or also share.");
  return role;
}

/**
 * Returns the link settings that a request states. A setting is undefined if the request omits it or, for the password
 * and the expiry date, repeats the current value. Errors: invalidArgument.
 */
export function linkSettingsAsked(
  parameters: Parameters,
  present?: Link,
): Readonly<{ isUploadOnly: boolean | undefined; password: string | undefined; expiresAtMs: bigint | undefined }> {
  refuseLimitOnDownloads(parameters);
  const asked = permissionsIn(parameters) ?? (isTrue(parameters.get("publicUpload")) ? bits.create : undefined);
  const access = asked === undefined ? undefined : asked & ~bits.share;
  if (access !== undefined && access !== bits.read && access !== bits.create)
    throw refusal(
      "A link is either for viewing, or only for uploading. To let somebody edit, share with their account.",
    );
  if (access === bits.read && present?.isUploadOnly === true)
    throw refusal("An upload-only link never shows its folder. Make another link for viewing.");
  const password = parameters.get("password");
  const day = parameters.get("expireDate")?.slice(0, 10);
  const isSameDay = present !== undefined && day === (lastDayOf(present) ?? "");
  return {
    isUploadOnly: access === undefined ? undefined : access === bits.create,
    password: password === hiddenPassword ? undefined : password,
    expiresAtMs: day === undefined || isSameDay ? undefined : endOfDayMs(day),
  };
}

/** The last day on which a link works, in UTC, such as "2027-01-17"; undefined if it has no end. */
export function lastDayOf({ expiresAtMs }: Link): string | undefined {
  return expiresAtMs === 0n ? undefined : new Date(Number(expiresAtMs) - 1).toISOString().slice(0, 10);
}

/** Returns the end of a day in UTC. An empty day gives 0, which means that the link never expires. */
function endOfDayMs(day: string): bigint {
  if (day === "") return 0n;
  const startMs = /^[2-9]\d{3}-\d\d-\d\d$/.test(day) ? Date.parse(day) : Number.NaN;
  if (Number.isNaN(startMs) || !new Date(startMs).toISOString().startsWith(day))
    throw refusal("The end date must be a day such as 2027-01-17.");
  return BigInt(startMs + dayMs);
}

function permissionsIn(parameters: Parameters): number | undefined {
  const text = parameters.get("permissions") ?? "";
  if (text === "") return undefined;
  if (/^\d{1,2}$/.test(text) && Number(text) < 32) return Number(text);
  throw refusal("The permissions must be a number up to 31.");
}

function refuseLimitOnDownloads(parameters: Parameters): void {
  const attributes = parameters.get("attributes")?.split("}") ?? [];
  const isLimited = attributes.some((one) => one.includes('"download"') && /"(value|enabled)"\s*:\s*false/.test(one));
  if (isLimited || isTrue(parameters.get("hideDownload"))) throw refusal("Whoever can view a file can download it.");
}

/** Returns the error for an unsupported request. `reason` ends with a full stop. */
export function refusal(reason: string): HoldfastError {
  return new HoldfastError("invalidArgument", `${reason} Nothing was changed.`);
}
