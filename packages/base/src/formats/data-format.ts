import { crc32OfSmall } from "../bytes/crc32.ts";
import { encodeUtf8 } from "../bytes/utf8.ts";

/**
 * The newest data format that this build supports. The data format is the schema version of the tables and events. Any
 * release that adds to the tables or events must increase this number.
 */
export const dataFormat = 18;

/**
 * The data format of the oldest supported feature level. New tables are created in this format, so that older builds
 * refuse to open them.
 */
export const oldestDataFormat = 13;

/** The two folders in which a master can keep its projections. Only one of them is active. */
export const projectionsSlots = ["projections", "projections-b"] as const;

/** The content of the file that names a master's active projections (docs/reference/formats/projections.md). */
export interface ProjectionsPointer {
  readonly slot: (typeof projectionsSlots)[number];
  readonly format: number;
}

/**
 * Returns the text of a pointer file. In data format 1, the file did not state a format. Such files are still
 * recognised, so that they can be refused as too old.
 */
export function formatProjectionsPointer({ slot, format }: ProjectionsPointer): string {
  const content = format === 1 ? slot : `${slot} format ${format}`;
  return `${content} ${crc32OfSmall(encodeUtf8(content)).toString(16).padStart(8, "0")}\n`;
}

/** Parses a pointer file. Returns undefined if the file is damaged. */
export function parseProjectionsPointer(text: string): ProjectionsPointer | undefined {
  const [, name, format = "1"] = /^(\S+)(?: format (\d{1,6}))? [0-9a-f]{8}\n$/.exec(text) ?? [];
  const slot = projectionsSlots.find((each) => each === name);
  const pointer = slot && { slot, format: Number(format) };
  return pointer !== undefined && text === formatProjectionsPointer(pointer) ? pointer : undefined;
}
