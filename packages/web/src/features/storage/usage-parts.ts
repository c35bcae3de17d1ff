import { kindOf, safeInteger, sumOf, type FileKind } from "@holdfast/base";
import type { ExtensionUsage } from "@holdfast/proto/master/v1/usage";
import { t } from "../../lib/i18n.ts";

/** One segment of the storage usage bar. */
export interface UsagePart {
  readonly name: string;
  readonly bytes: number;
  /** A CSS colour. */
  readonly colour: string;
}

const typeColour = (type: string) => `var(--t-${type})`;

const groups: readonly (Omit<UsagePart, "bytes"> & { readonly kinds: readonly FileKind[] })[] = [
  { name: t("Videos"), colour: typeColour("video"), kinds: ["video"] },
  { name: t("Images"), colour: typeColour("picture"), kinds: ["picture"] },
  { name: t("Audio"), colour: typeColour("music"), kinds: ["music"] },
  { name: t("Documents"), colour: typeColour("document"), kinds: ["pdf", "document", "sheet", "slides", "text"] },
  { name: t("Archives"), colour: typeColour("archive"), kinds: ["archive"] },
];

/**
 * Breaks down the size of the current files by type, largest first, and omits empty parts. The sizes in `extensions`
 * can be outdated or estimated, so they are scaled down if their total exceeds `filesBytes`. Without `extensions`,
 * there is a single part.
 */
export function partsByType(
  filesBytes: number,
  extensions: readonly Pick<ExtensionUsage, "extension" | "bytes">[] | undefined,
): UsagePart[] {
  if (extensions === undefined) return [{ name: t("Files"), bytes: filesBytes, colour: "var(--accent)" }];
  const bytesOf = (kinds: readonly FileKind[]): number =>
    sumOf(
      extensions.filter(({ extension }) => kinds.includes(kindOf({ kind: "file", name: `file.${extension}` }))),
      ({ bytes }) => safeInteger(bytes),
    );
  const scale = Math.min(1, filesBytes / Math.max(1, bytesOf(groups.flatMap(({ kinds }) => kinds))));
  const named = groups
    .map(({ name, colour, kinds }) => ({ name, colour, bytes: Math.round(scale * bytesOf(kinds)) }))
    .sort((one, other) => other.bytes - one.bytes);
  const otherBytes = scale < 1 ? 0 : filesBytes - sumOf(named, ({ bytes }) => bytes);
  const other = { name: t("Other and small files"), bytes: otherBytes, colour: typeColour("slides") };
  return [...named, other].filter(({ bytes }) => bytes > 0);
}
