import { commentLimits, senderNameLengthMax } from "@holdfast/base";
import { useEffect, useId, useRef, useState, type KeyboardEvent, type ReactNode } from "react";
import { flushSync } from "react-dom";
import { isLinkPage } from "../../lib/base-path.ts";
import { formText, submitHandler } from "../../lib/form-text.ts";
import { t } from "../../lib/i18n.ts";
import { problemOf, useMutation } from "../../lib/query.ts";
import { Button } from "../../ui/button.tsx";
import { isComposing } from "../../ui/hooks/use-window-event.ts";
import { sendVisit, useVisit } from "../link/visit.ts";
import { reloadComments } from "./comment-client.ts";
import styles from "./comment-form.module.css";
import { changeDraft, deleteDraft, useDraft, type Draft, type Slot } from "./drafts.ts";
import { focusForm, focusPanel } from "./focus.ts";
import { MentionField } from "./mention-field.tsx";
import { mentionedIds } from "./model/mentions.ts";

/** The request fields that adding and editing a comment have in common. */
interface TextFields {
  readonly requestId: string;
  readonly entryId: bigint;
  readonly text: string;
  readonly mentionedUserIds: bigint[];
}

interface CommentFormProps<Answer> {
  readonly entryId: number;
  readonly slot: Slot;
  /** The name of the text field, which is also its placeholder. */
  readonly label: string;
  /** The label of the submit button. */
  readonly verb: string;
  readonly send: (fields: TextFields, draft: Draft) => Promise<Answer>;
  /** Called after the comment was sent and the threads were reloaded. */
  readonly onSent?: (answer: Answer) => void;
  /** Called when the draft was sent or cancelled. If it is set, the form has a Cancel button. */
  readonly onClose?: () => void;
  /** Called before the first character is added to the draft. */
  readonly onStart?: () => void;
  /** Controls that are shown next to the buttons. */
  readonly children?: ReactNode;
}

/** Opens the form for a reply or an edit, and focuses it. A form is open for as long as its draft exists. */
export function openForm(entryId: number, slot: Slot, start: Partial<Draft>): void {
  flushSync(() => changeDraft(entryId, slot, start));
  focusForm(slot);
}

/** The form for a new comment, a reply or an edit. Its text stays in the draft until the server has accepted it. */
export function CommentForm<Answer>(props: CommentFormProps<Answer>): ReactNode {
  const { entryId, slot, onClose } = props;
  const draft = useDraft(entryId, slot);
  const form = useRef<HTMLFormElement>(null);
  const problemId = useId();
  const { mutate, isPending, error, reset } = useSending(props);
  const text = draft?.text.trim() ?? "";
  const excessCount = Array.from(text).length - commentLimits.textLengthMax;
  const canSend = draft !== undefined && text !== "" && excessCount <= 0 && !isPending;
  const cancel = () => {
    onClose?.();
    deleteDraft(entryId, slot);
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.defaultPrevented || isComposing(event)) return;
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) form.current?.requestSubmit();
    // Esc leaves the field, but never discards any text.
    else if (event.key === "Escape" && text !== "") focusPanel();
    else if (event.key === "Escape" && onClose !== undefined) cancel();
    else return;
    event.preventDefault();
  };
  const onChange = (change: Pick<Draft, "text" | "mentions">) => {
    if ((draft?.text ?? "") === "") props.onStart?.();
    changeDraft(entryId, slot, change);
    reset();
  };
  return (
    <form
      ref={form}
      className={styles.form}
      data-slot={slot}
      onKeyDown={onKeyDown}
      onSubmit={submitHandler((data) => canSend && mutate({ draft, visitorName: formText(data, "visitor").trim() }))}
    >
      {isLinkPage && <VisitorName />}
      <MentionField
        entryId={entryId}
        label={props.label}
        draft={draft}
        isReadOnly={isPending}
        problemId={problemId}
        onChange={onChange}
      />
      <p id={problemId} role="alert" className={styles.problem}>
        {excessCount > 0
          ? t("The comment is {count, plural, one {# character} other {# characters}} too long.", {
              count: excessCount,
            })
          : problemOf(error)}
      </p>
      <div className={styles.buttons}>
        {props.children}
        {onClose !== undefined && <Button onClick={cancel}>{t("Cancel")}</Button>}
        {/* The button is never disabled, because it would lose the focus. */}
        <Button look="primary" type="submit" aria-disabled={!canSend} data-tip={t("Ctrl + Enter")}>
          {props.verb}
        </Button>
      </div>
    </form>
  );
}

function useSending<Answer>({ entryId, slot, send, onSent, onClose }: CommentFormProps<Answer>) {
  const isMounted = useRef(false);
  useEffect(() => {
    isMounted.current = true;
    return () => void (isMounted.current = false);
  }, []);
  return useMutation({
    mutationFn: async ({ draft, visitorName }: { readonly draft: Draft; readonly visitorName: string }) => {
      if (visitorName !== "") await sendVisit({ senderName: visitorName });
      const text = draft.text.trim();
      const mentionedUserIds = mentionedIds(text, draft.mentions).map(BigInt);
      const answer = await send(
        { requestId: draft.requestId, entryId: BigInt(entryId), text, mentionedUserIds },
        draft,
      );
      await reloadComments(entryId);
      deleteDraft(entryId, slot);
      // The user may have closed the panel or opened another file in the meantime.
      if (!isMounted.current) return;
      onClose?.();
      onSent?.(answer);
    },
  });
}

/** Asks a visitor of a public link for a name, or shows the name that the visitor has already given. */
function VisitorName(): ReactNode {
  const name = useVisit(({ visit }) => (visit.step === "open" ? visit.link.senderName : ""));
  const [replacedName, setReplacedName] = useState("");
  if (name !== "" && name !== replacedName)
    return (
      <p className={styles.visitor}>
        {t("Commenting as {name}", { name })}{" "}
        <button type="button" onClick={() => setReplacedName(name)}>
          {t("Change name")}
        </button>
      </p>
    );
  return (
    <input
      name="visitor"
      className={styles.name}
      aria-label={t("Your name")}
      placeholder={t("Your name")}
      autoComplete="name"
      defaultValue={name}
      autoFocus={name !== ""}
      maxLength={senderNameLengthMax}
      pattern=".*\S.*"
      required
    />
  );
}
