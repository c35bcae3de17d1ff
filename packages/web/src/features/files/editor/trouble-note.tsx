import { encodingNames } from "@holdfast/text";
import { lazy, Suspense, useState, type ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { Button } from "../../../ui/button.tsx";
import { saveFile } from "../../../ui/saving/save-file.ts";
import { encodingLabel } from "../model/encoding-label.ts";
import type { Draft } from "./draft.ts";
import { explainSaveProblem, ProblemBanner } from "./editor-window.tsx";
import styles from "./editor.module.css";
import { formatText, lineEndNames } from "./text-format.ts";
import { textFieldSelector, type Editing } from "./use-editing.ts";

const Comparison = lazy(() => import("./comparison.tsx").then((module) => ({ default: module.Comparison })));

/**
 * Explains why the text was not saved, and offers alternatives. If there is no problem, it shows notes about the draft.
 */
export function TroubleNote(props: { readonly editing: Editing; readonly isResumed: boolean }): ReactNode {
  const { draft, trouble, isChanged, save } = props.editing;
  const [isComparing, setComparing] = useState(false);
  if (trouble === undefined) {
    const { hasMixedLineEnds, lineEnd } = draft.format;
    const notes = [
      props.isResumed && isChanged ? t("Your unsaved changes were restored.") : "",
      hasMixedLineEnds
        ? t("This file has mixed line endings. Saving converts them all to {lineEnd}.", {
            lineEnd: lineEndNames[lineEnd],
          })
        : "",
    ];
    return <p className={styles.note}>{notes.join(" ").trim()}</p>;
  }
  const choose = (options: Parameters<typeof save>[0]) => () => {
    setComparing(false);
    save(options);
    // The clicked button disappears with this note, so the focus returns to the text.
    document.querySelector<HTMLElement>(`[role=dialog] :is(${textFieldSelector})`)?.focus();
  };
  const copy = <Button onClick={choose({ isCopy: true })}>{t("Save as a copy")}</Button>;
  const overwrite = trouble.kind === "conflict" && (
    <Button onClick={choose({ overVersionId: trouble.theirs.versionId })}>{t("Overwrite")}</Button>
  );
  const text =
    trouble.kind === "encoding"
      ? t("Your changes were not saved, because the text contains characters that {encoding} doesn’t support.", {
          encoding: encodingLabel(encodingNames[draft.format.encoding]),
        })
      : explainSaveProblem(trouble);
  return (
    <ProblemBanner text={text}>
      {trouble.kind === "conflict" && <Button onClick={() => setComparing(true)}>{t("Compare")}</Button>}
      {trouble.kind === "failure" && <Button onClick={choose({})}>{t("Try again")}</Button>}
      {trouble.kind === "encoding" ? <Button onClick={choose({ isUtf8: true })}>{t("Save as UTF-8")}</Button> : copy}
      {overwrite}
      <Button onClick={() => download(draft)}>{t("Download your work")}</Button>
      {isComparing && trouble.kind === "conflict" && (
        <Suspense>
          <Comparison
            draft={draft}
            unmerged={trouble}
            onResolve={(resolutions) => choose({ resolutions })()}
            onClose={() => setComparing(false)}
          >
            {copy}
            {overwrite}
          </Comparison>
        </Suspense>
      )}
    </ProblemBanner>
  );
}

/** Saves the draft to the user's device, which works without the server. */
function download({ name, text, format }: Draft): void {
  saveFile(name, formatText(text, format) ?? text);
}
