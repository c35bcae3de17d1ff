import { encodingNames, type Encoding } from "@holdfast/text";
import { lazy, memo, Suspense, useDeferredValue, useImperativeHandle, useRef, useState } from "react";
import type { ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { failureOf, useQuery } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { useMedia } from "../../../ui/hooks/use-media.ts";
import { Modal } from "../../../ui/modal.tsx";
import { Switch } from "../../../ui/switch.tsx";
import { encodingLabel } from "../model/encoding-label.ts";
import articleStyles from "../preview/markdown-view.module.css";
import { viewerOf } from "../preview/viewer.ts";
import { draftOf, type Draft } from "./draft.ts";
import { EditorWindow, NotOpened } from "./editor-window.tsx";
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
  return <NotOpened reason={failureOf(error)?.title} />;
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
  const [isLeaving, setLeaving] = useState(false);
  const isMarkdown = viewerOf({ kind: "file", name: draft.name }) === "markdown";
  const isWide = useMedia("(min-width: 900px)");
  const [chosen, setLayout] = useState<Layout>(opened.text.length > shortCharactersMax ? "write" : "both");
  const layout = !isMarkdown || (chosen === "both" && !isWide) ? "write" : chosen;
  const save = () => isChanged && !isLeaving && editing.save();
  const buttons = (
    <>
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
    </>
  );
  return (
    <EditorWindow
      name={draft.name}
      status={saveStatusOf(editing)}
      detail={describeFormat(draft.format)}
      buttons={buttons}
      fieldSelector={textFieldSelector}
      onSave={save}
      onLeave={() => (isChanged ? setLeaving(true) : editing.discard())}
    >
      <TroubleNote editing={editing} isResumed={isResumed && draft.versionId === opened.versionId} />
      <div className={styles.panes} data-layout={layout}>
        <Field
          ref={editing.field}
          text={opened.text}
          isProse={isMarkdown || /\.txt$/i.test(draft.name)}
          onChange={editing.setText}
        />
        {layout !== "write" && <Rendered draft={draft} />}
      </div>
      {isLeaving && <LeaveDialog editing={editing} onClose={() => setLeaving(false)} />}
    </EditorWindow>
  );
}

function saveStatusOf({ isSaving, isChanged }: Editing): string {
  if (isSaving) return t("Saving…");
  return isChanged ? t("Not saved") : t("Saved");
}

function describeFormat({ encoding, hasBom, lineEnd }: Draft["format"]): string {
  const name = encodingLabel(encodingNames[encoding]);
  return `${hasBom ? t("{encoding} with BOM", { encoding: name }) : name} · ${lineEndNames[lineEnd]}`;
}

interface FieldProps {
  readonly ref: Editing["field"];
  /** The initial text. The field is uncontrolled, so that the browser's undo works. */
  readonly text: string;
  readonly isProse: boolean;
  readonly onChange: (text: string) => void;
}

const Field = memo(function Field(props: FieldProps): ReactNode {
  return (
    <Suspense>{props.text.length > shortCharactersMax ? <LongField {...props} /> : <ShortField {...props} />}</Suspense>
  );
});

function ShortField({ ref, text, isProse, onChange }: FieldProps): ReactNode {
  const area = useRef<HTMLTextAreaElement>(null);
  useImperativeHandle(ref, () => (edits) => {
    for (const { from, to, insert } of edits.toReversed()) area.current?.setRangeText(insert, from, to);
  });
  return (
    <textarea
      ref={area}
      className={styles.field}
      aria-label={t("Text")}
      dir="auto"
      defaultValue={text}
      spellCheck={isProse}
      autoCapitalize={isProse ? "sentences" : "off"}
      autoCorrect={isProse ? "on" : "off"}
      autoComplete="off"
      onInput={({ currentTarget }) => onChange(currentTarget.value)}
    />
  );
}

function Rendered({ draft }: { readonly draft: Draft }): ReactNode {
  const source = useDeferredValue(draft.text);
  return (
    <div className={styles.rendered} tabIndex={0} role="region" aria-label={t("Preview")}>
      <div className={articleStyles.article}>
        <Suspense>
          <Markdown source={source} fileId={draft.entryId} />
        </Suspense>
      </div>
    </div>
  );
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
