/** Validates the names of entries, and uses those names in messages. */

import { checkName, invalidNameMessage, phrase } from "@holdfast/base";
import { invalid, refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "./entries.ts";

/** Returns a refusal if a file or folder cannot have this name. */
export function checkEntryName(name: string): Refused | undefined {
  return checkName(name) === undefined ? undefined : invalid(invalidNameMessage);
}

/** Returns the refusal for a name that is already in use. */
export function nameTaken(name: string): Refused {
  return refuse(
    "nameTaken",
    phrase('This folder already contains an item named "{name}". Choose another name.', { name }),
  );
}

/** Returns a description of an entry for messages to administrators. */
export function entryName(tables: TableReader, entryId: number): string {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined) return `entry ${entryId}`;
  return entry.name === "" ? "the root folder" : `"${entry.name}"`;
}
