import { encodingNames } from "@holdfast/text";
import { TriangleAlert } from "lucide-react";
import { lazy, Suspense, useState, type ReactNode } from "react";
import { Button } from "../../../ui/button.tsx";
import type { Draft } from "./draft.ts";
import styles from "./editor.module.css";
import { formatText, lineEndNames } from "./text-format.ts";
import type { Editing, Trouble } from "./use-editing.ts";

const Comparison = lazy(() => import("./comparison.tsx").then((module) => ({ default: module.Comparison })));

/** Explains why the text was not saved and offers alternatives. Without a problem, it shows notes about the draft. */
export function TroubleNote(props: { readonly editing: Editing; readonly isResumed: boolean }): ReactNode {
  const { draft, trouble, isChanged, save } = props.editing;
  const [isComparing, setComparing] = useState(false);
  if (trouble === undefined) {
    const { hasMixedLineEnds, lineEnd } = draft.format;
    const notes = [
      props.isResumed && isChanged ? "This is the text that you had not saved." : "",
      hasMixedLineEnds ? `The file has mixed line ends. Saving makes them all ${lineEndNames[lineEnd]}.` : "",
    ];
    return <p className={styles["note"]}>{notes.join(" ").trim()}</p>;
  }
  const choose = (options: Parameters<typeof save>[0]) => () => {
    setComparing(false);
    save(options);
    // The clicked button disappears with this note, so the focus returns to the text.
    document.querySelector<HTMLElement>("[role=dialog] [aria-label=Text]")?.focus();
  };
  const copy = <Button onClick={choose({ isCopy: true })}>Save as a copy</Button>;
  const over = trouble.kind === "conflict" && (
    <Button onClick={choose({ overVersionId: trouble.theirs.versionId })}>Save over it</Button>
  );
  return (
    <div className={styles["trouble"]}>
      <TriangleAlert size={20} aria-hidden />
      <p role="alert">{wordsOf(trouble, draft)}</p>
      <div>
        {trouble.kind === "conflict" && <Button onClick={() => setComparing(true)}>Compare</Button>}
        {trouble.kind === "failure" && <Button onClick={choose({})}>Try again</Button>}
        {trouble.kind === "encoding" ? <Button onClick={choose({ isUtf8: true })}>Save as UTF-8</Button> : copy}
        {over || <Button onClick={() => download(draft)}>Download</Button>}
      </div>
      {isComparing && trouble.kind === "conflict" && (
        <Suspense>
          <Comparison draft={draft} theirs={trouble.theirs} onClose={() => setComparing(false)}>
            {copy}
            {over}
          </Comparison>
        </Suspense>
      )}
    </div>
  );
}

function wordsOf(trouble: Trouble, { format }: Draft): string {
  switch (trouble.kind) {
    case "conflict":
      return "Not saved: somebody else has saved this file meanwhile. If you save over it, their text stays as an older version.";
    case "gone":
      return "Not saved: the file was deleted, or you no longer have access. Your text is still here.";
    case "encoding":
      return `Not saved: the text has characters that can’t be written in ${encodingNames[format.encoding]}.`;
    case "failure":
      return `Not saved. ${trouble.failure.title.replace(/\.$/, "")}. Your text is still here.`;
  }
}

/** Saves the draft to the user's device, which works without the server. */
function download({ name, text, format }: Draft): void {
  const href = URL.createObjectURL(new Blob([formatText(text, format) ?? text]));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
