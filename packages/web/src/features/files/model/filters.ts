import { kindOf, type FileKind } from "@holdfast/base";
import type { SearchFilter } from "@holdfast/proto/master/v1/search";
import { t } from "../../../lib/i18n.ts";
import type { DriveEntry } from "./entry.ts";

export type Conditions = Partial<Omit<SearchFilter, "$typeName" | "$unknown">>;

interface Choice {
  /** The value of the URL parameter. */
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
export type ChosenFilters = { readonly [Key in Filter["key"]]?: string | undefined } & {
  /** In a shared folder, the value that `authorIdOf` returns for the files to show. */
  readonly person?: number | undefined;
  /** In a search, the e-mail address of the person who last changed the files. */
  readonly by?: string | undefined;
  /** In a search, the id of the folder to search in. */
  readonly folder?: number | undefined;
};

function type(value: FileKind, label: string): Choice {
  return { value, label, conditions: () => ({ kinds: [value] }) };
}

/** Returns the choice for the last `days` days, including today. Days begin at midnight in the browser's time zone. */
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
    label: t("Type"),
    anyLabel: t("Any type"),
    choices: [
      type("folder", t("Folders")),
      type("picture", t("Images")),
      type("video", t("Videos")),
      type("music", t("Audio")),
      type("pdf", t("PDFs")),
      type("document", t("Documents")),
      type("sheet", t("Spreadsheets")),
      type("slides", t("Presentations")),
      type("archive", t("Archives")),
      type("text", t("Text files")),
      type("code", t("Code")),
      type("drawing", t("Drawings")),
      type("font", t("Fonts")),
      type("other", t("Other files")),
    ],
  },
  {
    key: "modified",
    label: t("Modified"),
    anyLabel: t("Any time"),
    choices: [
      lastDays("today", t("Today"), 1),
      lastDays("week", t("Last 7 days"), 7),
      lastDays("month", t("Last 30 days"), 30),
      {
        value: "this-year",
        label: t("This year"),
        conditions: (now) => ({ modifiedFromMs: yearStartMs(now, 0), modifiedBeforeMs: yearStartMs(now, -1) }),
      },
      {
        value: "last-year",
        label: t("Last year"),
        conditions: (now) => ({ modifiedFromMs: yearStartMs(now, 1), modifiedBeforeMs: yearStartMs(now, 0) }),
      },
      {
        value: "older",
        label: t("Before last year"),
        conditions: (now) => ({ modifiedBeforeMs: yearStartMs(now, 1) }),
      },
    ],
  },
  {
    key: "size",
    label: t("Size"),
    anyLabel: t("Any size"),
    choices: [
      size("under-1mb", t("Under 1 MB"), { sizeBelowBytes: megabyte }),
      size("1mb", t("1 MB or more"), { sizeFromBytes: megabyte }),
      size("10mb", t("10 MB or more"), { sizeFromBytes: 10n * megabyte }),
      size("100mb", t("100 MB or more"), { sizeFromBytes: 100n * megabyte }),
      size("1gb", t("1 GB or more"), { sizeFromBytes: 1000n * megabyte }),
    ],
  },
];

export const noFilters: ChosenFilters = {
  type: undefined,
  modified: undefined,
  size: undefined,
  person: undefined,
  by: undefined,
  folder: undefined,
};

export function choiceOf({ key, choices }: Filter, chosen: ChosenFilters): Choice | undefined {
  return choices.find(({ value }) => value === chosen[key]);
}

/** Identifies who last changed a file: a user's id, 0 for a deleted account, -1 for a link's visitor, or NaN if unknown. */
export function authorIdOf({ changedBy }: DriveEntry): number {
  return changedBy?.isVisitor === true ? -1 : Number(changedBy?.userId);
}

/** Converts the chosen filters to search conditions. Returns undefined if no filter is chosen. */
export function conditionsOf(chosen: ChosenFilters, nowMs: number): Conditions | undefined {
  const all = filters.flatMap((filter) => choiceOf(filter, chosen)?.conditions(new Date(nowMs)) ?? []);
  if (typeof chosen.by === "string") all.push({ changedByEmail: chosen.by });
  if (Number.isSafeInteger(chosen.folder)) all.push({ folderId: BigInt(chosen.folder ?? 0) });
  return all.length === 0 ? undefined : (Object.assign({}, ...all) as Conditions);
}

/** Whether an entry meets the conditions. The rules are the same as in the server's search. */
export function fits(
  entry: Pick<DriveEntry, "kind" | "name" | "modifiedAtMs" | "sizeBytes">,
  conditions: Conditions = {},
): boolean {
  const { kinds, modifiedFromMs, modifiedBeforeMs, sizeFromBytes, sizeBelowBytes } = conditions;
  const hasSizeCondition = sizeFromBytes !== undefined || sizeBelowBytes !== undefined;
  if (hasSizeCondition && entry.kind === "folder") return false;
  return (
    (kinds === undefined || kinds.includes(kindOf(entry))) &&
    isInRange(entry.modifiedAtMs, modifiedFromMs, modifiedBeforeMs) &&
    isInRange(entry.sizeBytes, sizeFromBytes, sizeBelowBytes)
  );
}

function isInRange(value: number, from: bigint | undefined, below: bigint | undefined): boolean {
  return (from === undefined || value >= from) && (below === undefined || value < below);
}
