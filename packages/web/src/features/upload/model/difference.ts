import { formatSize } from "../../../lib/format.ts";
import { t } from "../../../lib/i18n.ts";

interface Version {
  readonly sizeBytes: number;
  readonly modifiedAtMs: number;
}

/**
 * Two modification times are treated as equal if they differ by at most this much, because some file systems store
 * times in steps of two seconds.
 */
const sameDateMs = 2000;

/** Describes how a new file differs from the existing file, for example "Newer · 265 kB instead of 352 kB". */
export function describeDifference(local: Version, stored: Version): string {
  const laterMs = local.modifiedAtMs - stored.modifiedAtMs;
  const age = Math.abs(laterMs) <= sameDateMs ? t("Same date") : laterMs > 0 ? t("Newer") : t("Older");
  const [size, oldSize] = formatDistinctSizes(local.sizeBytes, stored.sizeBytes);
  if (local.sizeBytes === stored.sizeBytes) return `${age} · ${t("Same size ({size}), different content", { size })}`;
  return `${age} · ${t("{size} instead of {oldSize}", { size, oldSize })}`;
}

/** Formats two sizes for comparison. If rounding would make different sizes look equal, both are given in bytes. */
export function formatDistinctSizes(firstBytes: number, secondBytes: number): readonly [string, string] {
  const isAmbiguous = firstBytes !== secondBytes && formatSize(firstBytes) === formatSize(secondBytes);
  const format = (count: number) => (isAmbiguous ? t("{count, number} bytes", { count }) : formatSize(count));
  return [format(firstBytes), format(secondBytes)];
}
