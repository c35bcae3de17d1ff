import { kindOf, safeInteger, sumOf, type FileKind } from "@holdfast/base";
import type { ExtensionUsage } from "@holdfast/proto/master/v1/usage";

/** One part of the bar. */
export interface UsagePart {
  readonly name: string;
  readonly bytes: number;
  /** A CSS colour. */
  readonly colour: string;
}

const groups: readonly (Omit<UsagePart, "bytes"> & { readonly kinds: readonly FileKind[] })[] = [
  { name: "Videos", colour: "var(--t-video)", kinds: ["video"] },
  { name: "Pictures", colour: "var(--t-picture)", kinds: ["picture"] },
  { name: "Audio", colour: "var(--t-music)", kinds: ["music"] },
  { name: "Documents", colour: "var(--t-document)", kinds: ["pdf", "document", "sheet", "slides", "text"] },
  { name: "Archives", colour: "var(--t-archive)", kinds: ["archive"] },
];

/**
 * Divides the size of the current files by type, largest first, without empty parts. If `extensions` is outdated or
 * estimated and exceeds `filesBytes`, the parts are scaled down to fit. Without `extensions` there is a single part.
 */
export function partsByType(
  filesBytes: number,
  extensions: readonly Pick<ExtensionUsage, "extension" | "bytes">[] | undefined,
): UsagePart[] {
  if (extensions === undefined) return [{ name: "Files", bytes: filesBytes, colour: "var(--accent)" }];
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
  const other = { name: "Other and small files", bytes: otherBytes, colour: "var(--t-slides)" };
  return [...named, other].filter(({ bytes }) => bytes > 0);
}
