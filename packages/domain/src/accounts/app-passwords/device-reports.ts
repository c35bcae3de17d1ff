/** Stores what sync clients report about themselves, and notifies the owner of a device that stays stuck. */
import { dayMs, hourMs, minuteMs, must, phrase } from "@holdfast/base";
import { DeviceReportSchema } from "@holdfast/proto/events/v1/accounts";
import type { DeviceStatus } from "@holdfast/proto/master/v1/app_passwords";
import type { PlainOf } from "@holdfast/proto/plain";
import { quoted } from "../../kernel/activity.ts";
import { appPasswordTable } from "../../kernel/app-passwords.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Decision } from "../../kernel/decision.ts";
import { deviceNameOf } from "../../kernel/device-names.ts";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type BatchTime } from "../../kernel/evolve-context.ts";
import type { NotificationKind } from "../../kernel/notifications.ts";
import { decided, invalid, notFound, refuse, unchanged } from "../../kernel/refusals.ts";
import { blobPart, isSha256 } from "../../store/key-codec.ts";
import { message } from "../../store/message-codec.ts";
import { orderedFamily, orderedInsert, orderedPage, orderedRemove } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { earliestTimeMs, oldestFirstKey, restOfTimeKey } from "../../store/time-key.ts";
import { record, uint } from "../../store/value-codec.ts";

type Report = NonNullable<EventOf<"deviceReported">["report"]>;

interface ReportRecord {
  readonly report: Report;
  /** These two are dates. See `upToDateAtMsOf` for the second. */
  readonly reportedAtMs: number;
  readonly upToDateAtMs: number;
  /** The leader time at which the owner is due to be notified, or 0 if the device is not stuck. */
  readonly noticeAtMs: number;
  /** The leader time at which the device may send a whole burst of reports again. */
  readonly refilledAtMs: number;
}

/** The last report of each device; key: the hash of its app password. */
const reportTable = defineTable({
  name: "deviceReport",
  tag: 0x92,
  keyParts: [blobPart(32)],
  value: record<ReportRecord>({
    report: message(DeviceReportSchema),
    reportedAtMs: uint,
    upToDateAtMs: uint,
    noticeAtMs: uint,
    refilledAtMs: uint,
  }),
});

/** The stuck devices whose owners have not been notified yet, by `noticeAtMs` and hash. */
const stuckDevicesSet = { family: orderedFamily.stuckDevices, group: 0 };

/** A token bucket limits each device to one changed report a minute, after a burst of ten. */
const reportIntervalMs = minuteMs;
const burstReportsMax = 10;
/** A client that starts and finds work has reported it within this time. */
const reportDelayMsMax = 5 * minuteMs;
/** A running client sends a request every hour, but an idle server records only one use a day. */
const silenceMsMax = dayMs + 2 * hourMs;

function stateOf({ isUpToDate, stuckCount, heldFileCount }: Report): "upToDate" | "syncing" | "stuck" {
  if (stuckCount + heldFileCount > 0) return "stuck";
  return isUpToDate ? "upToDate" : "syncing";
}

/**
 * Returns the last date at which a device is known to have been up to date. A use of its app password extends an
 * earlier report, but only once the client has had time to say otherwise, because it may just have been switched on.
 */
function upToDateAtMsOf(tables: TableReader, tokenSha256: Uint8Array, stored: ReportRecord, dateMs: number): number {
  const usedAtMs = tables.get(appPasswordTable, [tokenSha256])?.lastUsedAtMs ?? 0;
  const isExtended = stateOf(stored.report) === "upToDate" && dateMs - usedAtMs >= reportDelayMsMax;
  return Math.max(stored.upToDateAtMs, isExtended ? usedAtMs : 0);
}

/** Returns what is known about the device of an app password, or undefined if it has never sent a report. */
export function deviceStatusOf(
  tables: TableReader,
  tokenSha256: Uint8Array,
  dateMs: number,
): PlainOf<DeviceStatus> | undefined {
  const stored = tables.get(reportTable, [tokenSha256]);
  if (stored === undefined) return undefined;
  const { report, reportedAtMs } = stored;
  const seenAtMs = Math.max(reportedAtMs, tables.get(appPasswordTable, [tokenSha256])?.lastUsedAtMs ?? 0);
  const state = dateMs - seenAtMs > silenceMsMax ? "unknown" : stateOf(report);
  return { state, report, seenAtMs, upToDateAtMs: upToDateAtMsOf(tables, tokenSha256, stored, dateMs) };
}

/** Accepts a report that differs from the stored one. */
export function decideReportDevice(
  tables: TableReader,
  { tokenSha256, report }: CommandOf<"reportDevice">,
  { atMs }: BatchTime,
): DecideResult {
  if (report === undefined) return invalid("The request has no report.");
  if (!isSha256(tokenSha256) || !tables.get(appPasswordTable, [tokenSha256])) return notFound("appPassword");
  const stored = tables.get(reportTable, [tokenSha256]);
  if ((Object.keys(report) as (keyof Report)[]).every((key) => report[key] === stored?.report[key])) return unchanged;
  // The kind is not `tooBusy`, because the gateway would keep repeating the command.
  if ((stored?.refilledAtMs ?? 0) - atMs > (burstReportsMax - 1) * reportIntervalMs)
    return refuse("precondition", "This device has sent too many reports. Send the report again in a minute.");
  return decided({ kind: "deviceReported", tokenSha256, report });
}

/** Stores a report. A device that stays stuck keeps the time of its notification, even if the counts change. */
export function evolveDeviceReported(tables: Tables, event: EventOf<"deviceReported">, time: BatchTime): void {
  const { tokenSha256 } = event;
  const [report, reportedAtMs] = [must(event.report, "the event has a report"), dateOf(time)];
  const stored = tables.get(reportTable, [tokenSha256]);
  const noticeAtMs = stateOf(report) === "stuck" ? stored?.noticeAtMs || time.atMs + dayMs : 0;
  if (noticeAtMs === 0) cancelNotice(tables, event);
  else if (!stored?.noticeAtMs) orderedInsert(tables, stuckDevicesSet, oldestFirstKey(noticeAtMs, tokenSha256));
  const earlierMs = stored === undefined ? 0 : upToDateAtMsOf(tables, tokenSha256, stored, reportedAtMs);
  const upToDateAtMs = stateOf(report) === "upToDate" ? reportedAtMs : earlierMs;
  const refilledAtMs = Math.max(stored?.refilledAtMs ?? 0, time.atMs) + reportIntervalMs;
  tables.set(reportTable, [tokenSha256], { report, reportedAtMs, upToDateAtMs, noticeAtMs, refilledAtMs });
}

/** Stores what the last use of an app password says about its device. Call this before a newer use replaces it. */
export function keepUpToDateTime(tables: Tables, tokenSha256: Uint8Array, dateMs: number): void {
  const stored = tables.get(reportTable, [tokenSha256]);
  if (stored === undefined) return;
  const upToDateAtMs = upToDateAtMsOf(tables, tokenSha256, stored, dateMs);
  tables.set(reportTable, [tokenSha256], { ...stored, upToDateAtMs });
}

/** Removes a device from those whose owners are due to be notified. */
export function cancelNotice(tables: Tables, { tokenSha256 }: { readonly tokenSha256: Uint8Array }): void {
  const noticeAtMs = tables.get(reportTable, [tokenSha256])?.noticeAtMs;
  if (noticeAtMs) orderedRemove(tables, stuckDevicesSet, oldestFirstKey(noticeAtMs, tokenSha256));
}

/** Deletes the report of an app password that is revoked. */
export function forgetReport(tables: Tables, tokenSha256: Uint8Array): void {
  cancelNotice(tables, { tokenSha256 });
  if (tables.get(reportTable, [tokenSha256]) !== undefined) tables.delete(reportTable, [tokenSha256]);
}

/** Returns the leader time of the next notification, or Infinity. */
export function noticeDueAtMs(tables: TableReader): number {
  return earliestTimeMs(tables, stuckDevicesSet);
}

/** Decides the next notification, if one is due. */
export function decideNotice(tables: TableReader, { atMs }: BatchTime): Decision {
  const [key] = orderedPage(tables, stuckDevicesSet, { offset: 0, limit: 1 });
  if (key === undefined || noticeDueAtMs(tables) > atMs) return { events: [], outcome: {} };
  const tokenSha256 = restOfTimeKey(key);
  const { userId } = must(tables.get(appPasswordTable, [tokenSha256]), "a report belongs to an app password");
  return { events: [{ kind: "stuckDeviceNoticed", tokenSha256, userId }], outcome: {} };
}

/** The notification about a stuck device. Its `detail` is the device's id. */
export const deviceStuck: NotificationKind = {
  name: "deviceStuck",
  target(tables, { readerId: userId, detail: deviceId }) {
    const name = deviceNameOf(tables, { userId, deviceId });
    if (name === "") return undefined;
    return { item: quoted(name), ownerId: userId, place: { entryId: 0, folderId: 0, path: "" } };
  },
  sentence: ({ item }) =>
    phrase("noticed that some files on {device} have not been synced for a day", { device: item }),
};
