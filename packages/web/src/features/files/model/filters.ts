import { kindOf, type FileKind } from "@holdfast/base";
import type { SearchFilter } from "@holdfast/proto/master/v1/search";
import type { DriveEntry } from "./entry.ts";

export type Conditions = Partial<Omit<SearchFilter, "$typeName" | "$unknown">>;

interface Choice {
  /** Its value in the URL. */
  readonly value: string;
  readonly label: string;
  readonly conditions: (now: Date) => Conditions;
}

export interface Filter {
  /** The name of its URL parameter. */
  readonly key: "type" | "modified" | "size";
  readonly label: string;
  /** The label of the menu item that clears the filter. */
  readonly anyLabel: string;
  readonly choices: readonly Choice[];
}

/** The filters in a URL. Unknown values are ignored. */
export type ChosenFilters = { readonly [Key in Filter["key"]]?: string | undefined };

function type(value: FileKind, label: string): Choice {
  return { value, label, conditions: () => ({ kinds: [value] }) };
}

/** Days and years begin in the browser's time zone. */
function lastDays(value: string, label: string, days: number): Choice {
  const conditions = (now: Date) => ({
    modifiedFromMs: dayStartMs(now, days - 1),
    modifiedBeforeMs: dayStartMs(now, -1),
  });
  return { value, label, conditions };
}

function dayStartMs(now: Date, daysAgo: number): bigint {
  return BigInt(new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo).getTime());
}

function yearStartMs(now: Date, yearsAgo: number): bigint {
  return BigInt(new Date(now.getFullYear() - yearsAgo, 0, 1).getTime());
}

const megabyte = 1_000_000n;

function size(value: string, label: string, conditions: Conditions): Choice {
  return { value, label, conditions: () => conditions };
}

export const filters: readonly Filter[] = [
  {
    key: "type",
    label: "Type",
    anyLabel: "Any type",
    choices: [
      type("folder", "Folders"),
      type("picture", "Pictures"),
      type("video", "Videos"),
      type("music", "Audio"),
      type("pdf", "PDFs"),
      type("document", "Documents"),
      type("sheet", "Spreadsheets"),
      type("slides", "Presentations"),
      type("archive", "Archives"),
      type("text", "Text"),
      type("code", "Code"),
      type("font", "Fonts"),
      type("other", "Other files"),
    ],
  },
  {
    key: "modified",
    label: "Modified",
    anyLabel: "Any time",
    choices: [
      lastDays("today", "Today", 1),
      lastDays("week", "Last 7 days", 7),
      lastDays("month", "Last 30 days", 30),
      {
        value: "this-year",
        label: "This year",
        conditions: (now) => ({ modifiedFromMs: yearStartMs(now, 0), modifiedBeforeMs: yearStartMs(now, -1) }),
      },
      {
        value: "last-year",
        label: "Last year",
        conditions: (now) => ({ modifiedFromMs: yearStartMs(now, 1), modifiedBeforeMs: yearStartMs(now, 0) }),
      },
      { value: "older", label: "Before last year", conditions: (now) => ({ modifiedBeforeMs: yearStartMs(now, 1) }) },
    ],
  },
  {
    key: "size",
    label: "Size",
    anyLabel: "Any size",
    choices: [
      size("under-1mb", "Under 1 MB", { sizeBelowBytes: megabyte }),
      size("1mb", "1 MB or more", { sizeFromBytes: megabyte }),
      size("10mb", "10 MB or more", { sizeFromBytes: 10n * megabyte }),
      size("100mb", "100 MB or more", { sizeFromBytes: 100n * megabyte }),
      size("1gb", "1 GB or more", { sizeFromBytes: 1000n * megabyte }),
    ],
  },
];

export const noFilters: ChosenFilters = { type: undefined, modified: undefined, size: undefined };

export function choiceOf({ key, choices }: Filter, chosen: ChosenFilters): Choice | undefined {
  return choices.find(({ value }) => value === chosen[key]);
}

/** Converts the chosen filters to search conditions. Returns undefined if no filter is chosen. */
export function conditionsOf(chosen: ChosenFilters, nowMs: number): Conditions | undefined {
  const all = filters.flatMap((filter) => choiceOf(filter, chosen)?.conditions(new Date(nowMs)) ?? []);
  return all.length === 0 ? undefined : (Object.assign({}, ...all) as Conditions);
}

/** Whether an entry meets conditions, as the server's search decides it. */
export function fits(
  entry: Pick<DriveEntry, "kind" | "name" | "modifiedAtMs" | "sizeBytes">,
  conditions: Conditions = {},
): boolean {
  const { kinds, modifiedFromMs = 0, modifiedBeforeMs = Infinity, sizeFromBytes, sizeBelowBytes } = conditions;
  // Folders match no size condition, because every comparison with NaN is false.
  const sizeBytes = entry.kind === "file" ? entry.sizeBytes : NaN;
  return (
    (kinds === undefined || kinds.includes(kindOf(entry))) &&
    entry.modifiedAtMs >= modifiedFromMs &&
    entry.modifiedAtMs < modifiedBeforeMs &&
    (sizeFromBytes === undefined || sizeBytes >= sizeFromBytes) &&
    (sizeBelowBytes === undefined || sizeBytes < sizeBelowBytes)
  );
}
