/**
 * Finds the names of devices. People disconnect a device first and rewind its changes afterwards, so the name of a
 * revoked app password or S3 key is remembered.
 */
import { dayMs, deviceIdOf } from "@holdfast/base";
import { idPart } from "../store/key-codec.ts";
import { orderedCount, orderedPage } from "../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../store/tables.ts";
import { restOfTimeKey } from "../store/time-key.ts";
import { listOf, nested, record, text, uint } from "../store/value-codec.ts";
import { appPasswordsSet, appPasswordTable, s3KeyTable } from "./app-passwords.ts";
import type { Changer } from "./changer.ts";

/** The names of a device. `accessKeyId` is empty unless the device is an S3 key. */
export interface DeviceNames {
  readonly name: string;
  readonly accessKeyId: string;
}

interface RevokedDevice extends DeviceNames {
  readonly deviceId: number;
  /** The leader time of the revocation. */
  readonly revokedAtMs: number;
}

/** An account's recently revoked app passwords and S3 keys, newest first; key: user id. */
const revokedDevicesTable = defineTable({
  name: "revokedDevices",
  tag: 0xf7,
  keyParts: [idPart],
  value: record<{ readonly devices: readonly RevokedDevice[] }>({
    devices: listOf(nested<RevokedDevice>({ deviceId: uint, name: text, revokedAtMs: uint, accessKeyId: text })),
  }),
});

/** This is twice the number of app passwords that an account can revoke at once. */
const revokedDevicesMax = 200;
/** The history never reaches further back than this. */
const rememberedForMs = 30 * dayMs;

/** Remembers the name of an app password that is about to be deleted, unless it could not change any files. */
export function rememberDevice(tables: Tables, tokenSha256: Uint8Array, atMs: number): void {
  const password = tables.get(appPasswordTable, [tokenSha256]);
  if (password === undefined || password.isReadOnly) return;
  const { userId } = password;
  const earlier = revokedDevicesOf(tables, userId).filter(({ revokedAtMs }) => atMs - revokedAtMs < rememberedForMs);
  const devices = [
    { deviceId: deviceIdOf(tokenSha256), ...namesOf(tables, tokenSha256), revokedAtMs: atMs },
    ...earlier,
  ];
  tables.set(revokedDevicesTable, [userId], { devices: devices.slice(0, revokedDevicesMax) });
}

/** Deletes the names of the revoked devices of an account that is being removed. */
export function forgetDevices(tables: Tables, userId: number): void {
  if (revokedDevicesOf(tables, userId).length > 0) tables.delete(revokedDevicesTable, [userId]);
}

/** Returns the names of an app password or S3 key, even if it has been revoked. Returns undefined if it is unknown. */
export function deviceNamesOf(tables: TableReader, { userId, deviceId }: Changer): DeviceNames | undefined {
  const set = appPasswordsSet(userId);
  const tokenSha256 = orderedPage(tables, set, { offset: 0, limit: orderedCount(tables, set) })
    .map(restOfTimeKey)
    .find((hash) => deviceIdOf(hash) === deviceId);
  if (tokenSha256 !== undefined) return namesOf(tables, tokenSha256);
  return revokedDevicesOf(tables, userId).find((revoked) => revoked.deviceId === deviceId);
}

/** Returns the name of an app password or S3 key, even if it has been revoked. The name is empty if it is unknown. */
export function deviceNameOf(tables: TableReader, changer: Changer): string {
  return deviceNamesOf(tables, changer)?.name ?? "";
}

function namesOf(tables: TableReader, tokenSha256: Uint8Array): DeviceNames {
  const name = tables.get(appPasswordTable, [tokenSha256])?.name ?? "";
  return { name, accessKeyId: tables.get(s3KeyTable, [tokenSha256])?.accessKeyId ?? "" };
}

function revokedDevicesOf(tables: TableReader, userId: number): readonly RevokedDevice[] {
  return tables.get(revokedDevicesTable, [userId])?.devices ?? [];
}
