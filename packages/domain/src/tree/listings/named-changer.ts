import type { PlainOf } from "@holdfast/proto/plain";
import type { NamedChanger } from "@holdfast/proto/rewind/v1/model";
import { deviceNamesOf } from "../../kernel/device-names.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { writerKindOf } from "../../kernel/writer-ids.ts";
import type { TableReader } from "../../store/tables.ts";
import { linkTable } from "../access/links.ts";

/**
 * Returns a changer with the names that a reader may see. Only the owner of a device sees its name. Omit `deviceId` to
 * name a person with all of their devices.
 */
export function namedChanger(
  tables: TableReader,
  { userId, deviceId }: { readonly userId: number; readonly deviceId?: number | undefined },
  readerId: number,
): PlainOf<NamedChanger> {
  const profile = profileOf(tables, userId);
  const isRewind = writerKindOf(deviceId) === "rewind";
  const isOwnDevice = userId === readerId && deviceId !== undefined && deviceId !== 0 && !isRewind;
  const device = isOwnDevice ? deviceNamesOf(tables, { userId, deviceId }) : undefined;
  return {
    changer: deviceId === undefined ? { userId } : { userId, deviceId },
    person: profile === undefined ? "" : profile.name || profile.email,
    email: profile?.email ?? "",
    device: device?.name ?? "",
    accessKeyId: device?.accessKeyId ?? "",
    isLink: profile === undefined && tables.get(linkTable, [userId]) !== undefined,
    isRewind,
  };
}
