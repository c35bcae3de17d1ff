import { t } from "../../../lib/i18n.ts";

/** The choices for an upload that has the same name as an existing item. */
const allAnswers = [
  { value: "keepBoth", label: t("Keep both") },
  { value: "replace", label: t("Replace") },
  { value: "skip", label: t("Skip") },
] as const;

export type Answer = (typeof allAnswers)[number]["value"];

/** The existing file with the same name. It is undefined if the name belongs to a folder, or before the comparison. */
type Stored = { readonly isLost: boolean; readonly isLocked: boolean } | undefined;

/** Returns the answers that apply to at least one of the files. A locked file cannot be replaced. */
export function answersFor(files: readonly Stored[]): readonly { readonly value: Answer; readonly label: string }[] {
  const mayReplace = files.some((file) => file?.isLocked !== true);
  return allAnswers.filter(({ value }) => value !== "replace" || mayReplace);
}

/**
 * Returns the answer that actually applies to a file with a name conflict. The result can differ from `chosen`, because
 * the user may have chosen one answer for all files, or may have answered before this file was compared.
 */
export function answerFor(file: Stored, chosen: Answer | undefined): Answer {
  const wanted = chosen ?? (file?.isLost === true ? "replace" : "keepBoth");
  return wanted === "replace" && file?.isLocked === true ? "keepBoth" : wanted;
}
