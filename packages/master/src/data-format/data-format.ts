import { fromBinary } from "@bufbuild/protobuf";
import { reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { EventBatchSchema } from "@holdfast/proto/events/v1/events";
import type { KeyValueChange } from "@holdfast/runtime";
import { formatOneFields, formatOneTags } from "./format-one.ts";

/** Version of the tables and events. A release that adds to either increases it. */
export const dataFormat = 3;

/** The lowest format that can read a log entry. The entry must have been decoded successfully before. */
export function formatOfEntry(data: Uint8Array): number {
  return isBeyondFormatOne(reflect(EventBatchSchema, fromBinary(EventBatchSchema, data))) ? dataFormat : 1;
}

/** The lowest format that keeps these rows up to date. */
export function formatOfRows(changes: readonly KeyValueChange[]): number {
  return changes.every(({ key }) => isFormatOneTag(key[0] ?? 0)) ? 1 : dataFormat;
}

function isFormatOneTag(tag: number): boolean {
  return formatOneTags.some(([from, to]) => tag >= from && tag <= to);
}

function isBeyondFormatOne(message: ReflectMessage): boolean {
  const known = formatOneFields[message.desc.name] ?? 0;
  return message.fields.some((field) => {
    if (!message.isSet(field)) return false;
    if (field.number > known) return true;
    if (field.fieldKind === "message") return isBeyondFormatOne(message.get(field));
    if (field.fieldKind !== "list" || field.listKind !== "message") return false;
    return [...message.get(field)].some((item) => isBeyondFormatOne(item as ReflectMessage));
  });
}
