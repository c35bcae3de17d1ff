import { fromBinary } from "@bufbuild/protobuf";
import { reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { EventBatchSchema } from "@holdfast/proto/events/v1/events";
import type { KeyValueChange } from "@holdfast/runtime";
import { featureLevels, hasLevel, oldestFeatureLevel } from "../domain/kernel/feature-level.ts";
import type { TableReader } from "../domain/store/tables.ts";
import { formatOneFields, formatOneTags } from "./format-one.ts";

/** The data format with which each feature level begins. */
const formatsOfLevels: Readonly<Record<keyof typeof featureLevels, number>> = {
  isolation: 13,
};

/** Version of the tables and events. A release that adds to either increases it. */
export const dataFormat = 13;

/** From this format on, every version that may open the tables keeps their digest up to date. */
export const digestFormat = 6;

/** The format of the last version without feature levels. It can open the data until the level is raised. */
export const levelZeroFormat = 3;

/** The lowest format that knows the feature level of these tables. */
export function formatOfLevel(tables: TableReader): number {
  const names = Object.keys(featureLevels) as (keyof typeof featureLevels)[];
  return Math.max(
    hasLevel(tables, oldestFeatureLevel) ? 12 : 1,
    ...names.filter((name) => hasLevel(tables, featureLevels[name])).map((name) => formatsOfLevels[name]),
  );
}

/** The lowest format that can read a log entry of level 0. The entry must have been decoded successfully before. */
export function formatOfEntry(data: Uint8Array): number {
  return isBeyondFormatOne(reflect(EventBatchSchema, fromBinary(EventBatchSchema, data))) ? levelZeroFormat : 1;
}

/** The lowest format that keeps these rows of level 0 up to date. */
export function formatOfRows(changes: readonly KeyValueChange[]): number {
  return changes.every(({ key }) => isFormatOneTag(key[0] ?? 0)) ? 1 : levelZeroFormat;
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
