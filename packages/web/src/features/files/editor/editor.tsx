import { Dialog } from "@base-ui/react/dialog";
import { encodingNames, type Encoding } from "@holdfast/text";
import { useRouter } from "@tanstack/react-router";
import { ArrowLeft } from "lucide-react";
import { lazy, memo, Suspense, useDeferredValue, useEffect, useEffectEvent, useRef, useState } from "react";
import type { ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { failureOf, useQuery } from "../../../lib/query.ts";
import { Button, IconButton } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { closeDialog } from "../../../ui/overlay-store.ts";
import { Switch } from "../../../ui/switch.tsx";
import { useMedia } from "../../../ui/hooks/use-media.ts";
import { useCapturedKeys } from "../../../ui/hooks/use-window-event.ts";
import articleStyles from "../preview/markdown-view.module.css";
import frameStyles from "../preview/preview.module.css";
import { viewerOf } from "../preview/viewer.ts";
import { shortcutOf } from "../grid/use-grid-keyboard.ts";
import { focusTarget } from "../grid/use-list-focus.ts";
import { draftOf, type Draft } from "./draft.ts";
import styles from "./editor.module.css";
import { openDraft } from "./text-file.ts";
import { lineEndNames } from "./text-format.ts";
import { TroubleNote } from "./trouble-note.tsx";
import { textFieldSelector, useEditing, type Editing } from "./use-editing.ts";

const Markdown = lazy(() => import("../preview/markdown.tsx").then((module) => ({ default: module.Markdown })));
const LongField = lazy(() => import("./long-field.tsx").then((module) => ({ default: module.LongField })));

interface EditorProps {
  readonly account: string;
  readonly entryId: number;
  readonly encoding: Encoding;
}

/**
 * A full-window editor for a text file. It stays open even if the file is deleted. If this tab has an unsaved draft,
 * the editor opens the draft instead of the file's content.
 */
export function Editor({ account, entryId, encoding }: EditorProps): ReactNode {
  const [resumed] = useState(() => draftOf(account));
  const { data: opened = resumed, error } = useQuery({
    queryKey: ["draft", entryId, encoding],
    queryFn: () => openDraft(entryId, encoding),
    enabled: resumed === undefined,
    staleTime: Infinity,
  });
  if (opened !== undefined) return <OpenEditor account={account} opened={opened} isResumed={resumed !== undefined} />;
  const failure = failureOf(error);
  if (failure === undefined) return <div className={frameStyles["preview"]} aria-busy />;
  const footer = <Button onClick={closeDialog}>{t("Close")}</Button>;
  return (
    <Modal title={t("This file can’t be edited here")} text={failure.title} onClose={closeDialog} footer={footer} />
  );
}

type Layout = "write" | "both" | "preview";
const layouts = [
  { value: "write", label: t("Edit") },
  { value: "both", label: t("Side by side") },
  { value: "preview", label: t("Preview") },
] as const;

/** A text with more characters than this is edited in `LongField`, and its Markdown preview is hidden by default. */
const shortCharactersMax = 100_000;

function OpenEditor(props: { readonly account: string; readonly opened: Draft; readonly isResumed: boolean }) {
  const { account, opened, isResumed } = props;
  const editing = useEditing(account, opened, isResumed);
  const { draft, isChanged, isSaving } = editing;
  const popup = useRef<HTMLDivElement>(null);
  const leaving = useLeaving(editing);
  const isMarkdown = viewerOf({ kind: "file", name: draft.name }) === "markdown";
  const isWide = useMedia("(min-width: 900px)");
  const [chosen, setLayout] = useState<Layout>(opened.text.length > shortCharactersMax ? "write" : "both");
  const layout = !isMarkdown || (chosen === "both" && !isWide) ? "write" : chosen;
  const save = () => isChanged && editing.save();
  useCapturedKeys((event) => {
    if (shortcutOf(event) !== "Ctrl+S") return;
    event.preventDefault();
    if (!leaving.isAsked) save();
  });
  return (
    <Dialog.Root
      open
      disablePointerDismissal
      onOpenChange={(_, { reason }) => reason === "escape-key" && leaving.ask()}
    >
      <Dialog.Portal>
        <Dialog.Popup
          ref={popup}
          className={`${frameStyles["preview"]} ${styles["editor"]}`}
          initialFocus={() => popup.current?.querySelector<HTMLElement>(textFieldSelector) ?? true}
          finalFocus={() => focusTarget() ?? true}
        >
          <header className={`${frameStyles["head"]} ${styles["head"]}`}>
            <IconButton label={t("Close the editor")} shortcut="Esc" onClick={leaving.ask}>
              <ArrowLeft size={20} />
            </IconButton>
            <div className={frameStyles["words"]}>
              <Dialog.Title className={frameStyles["title"] ?? ""}>{draft.name}</Dialog.Title>
              <p className={frameStyles["info"]}>
                <span role="status">{saveStatusOf(editing)}</span>
                {` · ${describeFormat(draft.format)}`}
              </p>
            </div>
            {isMarkdown && (
              <Switch
                label={t("View")}
                value={layout}
                options={layouts.filter(({ value }) => isWide || value !== "both")}
                onChange={setLayout}
              />
            )}
            <Button look="primary" aria-keyshortcuts="Control+S" aria-disabled={!isChanged || isSaving} onClick={save}>
              {t("Save")}
            </Button>
          </header>
          <TroubleNote editing={editing} isResumed={isResumed && draft.versionId === opened.versionId} />
          <div className={styles["panes"]} data-layout={layout}>
            <Field text={opened.text} isProse={isMarkdown || /\.txt$/i.test(draft.name)} onChange={editing.setText} />
            {layout !== "write" && <Rendered draft={draft} />}
          </div>
          {leaving.isAsked && <LeaveDialog editing={editing} onClose={leaving.stay} />}
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

function saveStatusOf({ isSaving, isChanged }: Editing): string {
  if (isSaving) return t("Saving…");
  return isChanged ? t("Not saved") : t("Saved");
}

function describeFormat({ encoding, hasBom, lineEnd }: Draft["format"]): string {
  const name = encodingNames[encoding];
  return `${hasBom ? t("{encoding} with BOM", { encoding: name }) : name} · ${lineEndNames[lineEnd]}`;
}

interface FieldProps {
  /** The initial text. The field is uncontrolled, so that the browser's undo works. */
  readonly text: string;
  readonly isProse: boolean;
  readonly onChange: (text: string) => void;
}

const Field = memo(function Field({ text, isProse, onChange }: FieldProps): ReactNode {
  if (text.length > shortCharactersMax)
    return (
      <Suspense>
        <LongField text={text} onChange={onChange} />
      </Suspense>
    );
  return (
    <textarea
      className={styles["field"]}
      aria-label={t("Text")}
      dir="auto"
      defaultValue={text}
      spellCheck={isProse}
      autoCapitalize={isProse ? "sentences" : "off"}
      autoCorrect={isProse ? "on" : "off"}
      autoComplete="off"
      onChange={({ target }) => onChange(target.value)}
    />
  );
});

function Rendered({ draft }: { readonly draft: Draft }): ReactNode {
  const source = useDeferredValue(draft.text);
  return (
    <div className={styles["rendered"]} tabIndex={0} role="region" aria-label={t("Preview")}>
      <div className={articleStyles["article"]}>
        <Suspense>
          <Markdown source={source} fileId={draft.entryId} />
        </Suspense>
      </div>
    </div>
  );
}

/**
 * Handles requests to close the editor, including the browser's Back button. If there are changes, the user is asked
 * first.
 */
function useLeaving({ isChanged, discard }: Editing) {
  const [isAsked, setAsked] = useState(false);
  const ask = () => (isChanged ? setAsked(true) : discard());
  const onBack = useEffectEvent(ask);
  const { history } = useRouter();
  useEffect(() => history.subscribe(({ action }) => action.type !== "REPLACE" && onBack()), [history]);
  return { isAsked, ask, stay: () => setAsked(false) };
}

function LeaveDialog({ editing, onClose }: { readonly editing: Editing; readonly onClose: () => void }): ReactNode {
  const saveButton = useRef<HTMLButtonElement>(null);
  const save = () => {
    onClose();
    editing.save({ closes: true });
  };
  return (
    <Modal
      title={t("Save your changes?")}
      text={t("{name} has unsaved changes.", { name: editing.draft.name })}
      onClose={onClose}
      initialFocus={saveButton}
      footer={
        <>
          <Button onClick={editing.discard}>{t("Discard")}</Button>
          <Button onClick={onClose}>{t("Keep editing")}</Button>
          <Button ref={saveButton} look="primary" onClick={save}>
            {t("Save and close")}
          </Button>
        </>
      }
    />
  );
}
