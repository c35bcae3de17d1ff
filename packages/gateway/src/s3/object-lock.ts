/** Object Lock: a bucket's configuration, and the retention and legal hold of versions. The masters judge them. */
import type { DeleteOptions, ObjectLock, Versioning } from "../fs/bucket.ts";
import type { ServerResponse } from "../http/exchange.ts";
import type { XmlElement } from "../http/xml-parser.ts";
import { notImplemented, S3Error } from "./errors.ts";
import type { S3Headers } from "./headers.ts";
import type { S3Request } from "./request.ts";
import { headVersion, versionIdOf } from "./versions.ts";
import { childrenNamed, element, field, malformedXml, readDocument, sendDocument, sendEmpty, textOf } from "./xml.ts";

const modeHeader = "x-amz-object-lock-mode";
const dateHeader = "x-amz-object-lock-retain-until-date";
const holdHeader = "x-amz-object-lock-legal-hold";

/** For `Operation.obeys`. */
export const lockHeaders = [modeHeader, dateHeader, holdHeader];

/** The lock that a write asks for; undefined if none. Errors: InvalidArgument. */
export function lockOfHeaders(headers: S3Headers): ObjectLock | undefined {
  const { [modeHeader]: retentionMode, [dateHeader]: date, [holdHeader]: hold = "OFF" } = headers;
  if (retentionMode === undefined && date === undefined && hold === "OFF") return undefined;
  const retainUntilMs = dateOf(date);
  const isRetentionValid =
    (retentionMode ?? date) === undefined || (isMode(retentionMode) && retainUntilMs !== undefined);
  if (isRetentionValid && (hold === "ON" || hold === "OFF"))
    return { retentionMode, retainUntilMs, hasLegalHold: hold === "ON" };
  const rule = "A retention has the mode GOVERNANCE or COMPLIANCE and a date in ISO 8601; a legal hold is ON or OFF.";
  throw new S3Error("InvalidArgument", `${rule} Nothing was changed.`);
}

/** Tells a version's lock in the answer. */
export function setLockHeaders(
  response: ServerResponse,
  { retentionMode, retainUntilMs = 0, hasLegalHold }: ObjectLock,
): void {
  if (hasLegalHold === true) response.setHeader(holdHeader, "ON");
  if (retentionMode === undefined) return;
  response.setHeader(modeHeader, retentionMode);
  response.setHeader(dateHeader, new Date(retainUntilMs).toISOString());
}

/** Reads `x-amz-bypass-governance-retention`. */
export function bypassOf(headers: S3Headers): DeleteOptions {
  return { bypassesGovernance: headers["x-amz-bypass-governance-retention"]?.toLowerCase() === "true" };
}

function isMode(text: string | undefined): boolean {
  return text === "GOVERNANCE" || text === "COMPLIANCE";
}

/** Without a zone, JavaScript would take the gateway's. */
function dateOf(text = ""): number | undefined {
  const atMs = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:?\d\d)$/.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(atMs) ? undefined : Math.max(0, atMs);
}

/** An element that is not known could ask for more protection than it would get. Errors: NotImplemented. */
function requireOnly(parent: XmlElement | undefined, ...names: readonly string[]): void {
  for (const child of parent?.content ?? [])
    if (typeof child !== "string" && !names.includes(child.name)) throw notImplemented(`${child.name} in Object Lock`);
}

/** Errors: ObjectLockConfigurationNotFoundError. */
export async function getObjectLockConfiguration({ address, files, response }: S3Request): Promise<void> {
  const { versioning } = await files.bucket(address.bucket).stat();
  if (versioning?.hasObjectLock !== true)
    throw new S3Error("ObjectLockConfigurationNotFoundError", "The bucket does not have Object Lock.");
  const { defaultMode, defaultDays, defaultYears } = versioning;
  const retention = field("Mode", defaultMode) + field("Days", defaultDays) + field("Years", defaultYears);
  const rule = defaultMode === undefined ? "" : element("Rule", element("DefaultRetention", retention));
  sendDocument(response, "ObjectLockConfiguration", field("ObjectLockEnabled", "Enabled"), rule);
}

/** Errors: InvalidBucketState, InvalidRetentionPeriod. */
export async function putObjectLockConfiguration(request: S3Request): Promise<void> {
  const root = await readDocument(request, "ObjectLockConfiguration");
  if (textOf(root, "ObjectLockEnabled") !== "Enabled") throw malformedXml("ObjectLockEnabled must be Enabled.");
  const [rule] = childrenNamed(root, "Rule");
  await request.files
    .bucket(request.address.bucket)
    .setVersioning({ hasObjectLock: true, ...(rule && defaultOf(rule)) });
  sendEmpty(request.response, 200);
}

function defaultOf(rule: XmlElement): Versioning {
  const [retention] = childrenNamed(rule, "DefaultRetention");
  requireOnly(retention, "Mode", "Days", "Years");
  const [defaultMode, days, years] = ["Mode", "Days", "Years"].map((name) => textOf(retention, name));
  if (!isMode(defaultMode) || (days === undefined) === (years === undefined))
    throw malformedXml("a default retention has the mode GOVERNANCE or COMPLIANCE, and either Days or Years.");
  if (!/^[1-9]\d{0,4}$/.test(days ?? years ?? ""))
    throw new S3Error(
      "InvalidRetentionPeriod",
      "A default retention lasts from one day to 100 years. Nothing was changed.",
    );
  return days === undefined ? { defaultMode, defaultYears: Number(years) } : { defaultMode, defaultDays: Number(days) };
}

async function lockOfVersion(request: S3Request): Promise<ObjectLock> {
  const { lock } = await headVersion(request);
  if (lock === undefined) throw new S3Error("InvalidRequest", "The bucket does not have Object Lock.");
  return lock;
}

async function setLock(request: S3Request, lock: ObjectLock): Promise<void> {
  const { address, headers, files, response } = request;
  await files
    .bucket(address.bucket)
    .setLock({ key: address.key, versionId: versionIdOf(request) }, lock, bypassOf(headers));
  sendEmpty(response, 200);
}

/** Errors: NoSuchObjectLockConfiguration. */
export async function getObjectRetention(request: S3Request): Promise<void> {
  const { retentionMode, retainUntilMs = 0 } = await lockOfVersion(request);
  if (retentionMode === undefined) throw new S3Error("NoSuchObjectLockConfiguration", "The version has no retention.");
  const date = field("RetainUntilDate", new Date(retainUntilMs).toISOString());
  sendDocument(request.response, "Retention", field("Mode", retentionMode), date);
}

/** An empty document removes the retention. */
export async function putObjectRetention(request: S3Request): Promise<void> {
  const root = await readDocument(request, "Retention");
  requireOnly(root, "Mode", "RetainUntilDate");
  const [retentionMode, date] = ["Mode", "RetainUntilDate"].map((name) => textOf(root, name) || undefined);
  const retainUntilMs = dateOf(date);
  if ((retentionMode ?? date) !== undefined && (!isMode(retentionMode) || retainUntilMs === undefined))
    throw malformedXml("a retention has the mode GOVERNANCE or COMPLIANCE, and a date in ISO 8601.");
  await setLock(request, { retentionMode, retainUntilMs });
}

/** OFF also if it was never set. */
export async function getObjectLegalHold(request: S3Request): Promise<void> {
  const { hasLegalHold = false } = await lockOfVersion(request);
  sendDocument(request.response, "LegalHold", field("Status", hasLegalHold ? "ON" : "OFF"));
}

/** Errors: AccessDenied (this key may not lift it). */
export async function putObjectLegalHold(request: S3Request): Promise<void> {
  const status = textOf(await readDocument(request, "LegalHold"), "Status");
  if (status !== "ON" && status !== "OFF") throw malformedXml("Status must be ON or OFF.");
  await setLock(request, { hasLegalHold: status === "ON" });
}
