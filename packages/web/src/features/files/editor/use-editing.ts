import { useCallback, useLayoutEffect, useRef, useState } from "react";
import { explainFailure, type Failure } from "../../../lib/failure.ts";
import { t } from "../../../lib/i18n.ts";
import { closeDialog } from "../../../ui/overlay-store.ts";
import { showToast } from "../../../ui/toast-store.ts";
import { keepDraft, type Draft } from "./draft.ts";
import { saveCopy, saveDraft, type Obstacle } from "./text-file.ts";

/** Matches the editor's text field, which is either a `<textarea>` or a CodeMirror view. */
export const textFieldSelector = "textarea, .cm-content";

export type Trouble = Obstacle | { readonly kind: "failure"; readonly failure: Failure };

interface SaveOptions {
  readonly isCopy?: boolean;
  /** The version that the user has chosen to overwrite. */
  readonly overVersionId?: number;
  /** Whether to convert the file to UTF-8. */
  readonly isUtf8?: boolean;
  readonly closes?: boolean;
}

/** The state and the commands of the editor. */
export interface Editing {
  readonly draft: Draft;
  readonly isChanged: boolean;
  readonly isSaving: boolean;
  /** Why the last save failed. */
  readonly trouble: Trouble | undefined;
  readonly setText: (text: string) => void;
  /** Saves the text, unless a save is already running. The user can keep typing meanwhile. */
  readonly save: (options?: SaveOptions) => void;
  /** Closes the editor and erases the draft. */
  readonly discard: () => void;
}

/**
 * Holds the state of the editor. `isResumed` means that `opened` is an unsaved draft rather than the file's content.
 */
export function useEditing(account: string, opened: Draft, isResumed: boolean): Editing {
  const [draft, setDraft] = useState(opened);
  const [savedText, setSavedText] = useState(isResumed ? undefined : opened.text);
  const [isSaving, setSaving] = useState(false);
  const [trouble, setTrouble] = useState<Trouble>();
  // If the response to a save was lost, the file's content is unknown, so the draft counts as changed.
  const isChanged = draft.text !== savedText || draft.sentSha256 !== undefined;
  useLayoutEffect(() => keepDraft(account, isChanged ? draft : undefined), [account, draft, isChanged]);
  const typed = useRef(opened.text);
  const setText = useCallback((text: string) => {
    typed.current = text;
    setDraft((known) => ({ ...known, text }));
  }, []);
  const discard = () => {
    keepDraft(account, undefined);
    closeDialog();
  };
  const adopt = (next: Draft) => setDraft({ ...next, text: typed.current });
  const store = async ({ isCopy = false, overVersionId, isUtf8 = false, closes = false }: SaveOptions) => {
    const format = isUtf8 ? { ...draft.format, encoding: "utf-8" as const } : draft.format;
    const wanted = { ...draft, format, versionId: overVersionId ?? draft.versionId };
    adopt(wanted);
    const outcome = await (isCopy ? saveCopy(wanted) : saveDraft(wanted, adopt));
    if (outcome.kind !== "saved") return setTrouble(outcome);
    const { name, parentId, text } = outcome.draft;
    if (isCopy)
      showToast(
        parentId === draft.parentId ? t("Saved as {name}", { name }) : t("Saved as {name} in My files", { name }),
      );
    if (closes && typed.current === text) return discard();
    adopt(outcome.draft);
    setSavedText(text);
  };
  const save = (options: SaveOptions = {}) => {
    if (isSaving) return;
    setSaving(true);
    setTrouble(undefined);
    void store(options)
      .catch((thrown: unknown) => setTrouble({ kind: "failure", failure: explainFailure(thrown) }))
      .finally(() => setSaving(false));
  };
  return { draft, isChanged, isSaving, trouble, setText, save, discard };
}
