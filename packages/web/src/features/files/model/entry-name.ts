import { nameBytesMax } from "@holdfast/base";
import { t } from "../../../lib/i18n.ts";

/** Trims a typed name and converts it to Unicode NFC. */
export function normalizeName(typed: string): string {
  return typed.trim().normalize("NFC");
}

/** Explains why a name is not allowed. Returns undefined for a valid name. */
export function nameProblem(name: string): string | undefined {
  if (name.trim() === "") return t("Enter a name.");
  if (name.includes("/")) return t("A name cannot contain “/”.");
  return new TextEncoder().encode(name).length > nameBytesMax ? t("The name is too long.") : undefined;
}

/**
 * Names a pasted image after the local time, because browsers call every pasted image "image.png". Other names are
 * kept.
 */
export function pastedName(name: string, atMs: number): string {
  // The Swedish locale gives the sortable format "2026-03-14 09:05:00".
  const time = new Date(atMs).toLocaleString("sv").replaceAll(":", ".");
  return name.replace(/^image(?=\.\w+$)/, t("Pasted image {time}", { time }));
}
