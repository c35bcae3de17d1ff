import { useBlocker } from "@tanstack/react-router";
import {
  useEffect,
  useId,
  useImperativeHandle,
  useRef,
  useState,
  type ComponentProps,
  type ReactNode,
  type Ref,
} from "react";
import { t } from "../../lib/i18n.ts";
import { problemOf, useMutation } from "../../lib/query.ts";
import { Button } from "../../ui/button.tsx";
import { isComposing } from "../../ui/hooks/use-window-event.ts";
import { PasswordInput } from "../../ui/password-input.tsx";
import { holdUnsavedInput } from "../../ui/unsaved-input.ts";
import styles from "./link-section.module.css";

/**
 * Runs an action that replaces the form. If the user has typed an unsaved value, the form first asks whether to save
 * it.
 */
export type LeaveForm = (action: () => void) => void;

export interface SettingFormProps {
  /** The message that asks the user to save or discard an unsaved value. */
  readonly unsavedWarning: string;
  readonly label: string;
  readonly input: ComponentProps<"input">;
  readonly hint: string;
  /**
   * Whether the field differs from the saved setting. A suggested default also counts as unsaved, because the user
   * could mistake it for the saved value.
   */
  readonly isUnsaved: boolean;
  /** The label of the submit button. The default is "Save". */
  readonly verb?: string;
  readonly leave?: Ref<LeaveForm>;
  /** Saves the value; the form shows any error. It is undefined while the value is invalid. */
  readonly onSave: (() => Promise<unknown>) | undefined;
  readonly onRemove?: (() => Promise<unknown>) | undefined;
  readonly onClose: () => void;
}

/**
 * A form with one field. Esc closes the form but leaves the dialog open. If the user tries to copy the link, close the
 * dialog or leave the page while the value is unsaved, the form first asks whether to save the value.
 */
export function SettingForm(props: SettingFormProps): ReactNode {
  const { unsavedWarning, label, input, hint, isUnsaved, verb = t("Save"), onSave, onRemove, onClose } = props;
  const id = useId();
  const form = useRef<HTMLFormElement>(null);
  const [isTyped, setTyped] = useState(false);
  const { mutate, error, isPending } = useMutation({
    mutationFn: (action: () => Promise<unknown>) => action(),
    onSuccess: finish,
  });
  const { isAsking, ask, proceed } = useUnsavedQuestion(isUnsaved, isPending);
  useEffect(() => void (isAsking && form.current?.querySelector("input")?.focus()), [isAsking]);
  function finish(): void {
    onClose();
    proceed();
  }
  const leave: LeaveForm = (action) => (isTyped && isUnsaved ? ask(action) : action());
  useImperativeHandle(props.leave, () => leave);
  const Input = input.type === "password" ? PasswordInput : "input";
  return (
    <form
      ref={form}
      className={styles.form}
      onInput={() => setTyped(true)}
      onSubmit={(event) => {
        event.preventDefault();
        if (onSave !== undefined && !isPending) mutate(onSave);
      }}
      onKeyDown={(event) => {
        if (event.key !== "Escape") return;
        event.stopPropagation();
        if (!isAsking && !isComposing(event)) leave(onClose);
      }}
    >
      {isAsking && !isPending && (
        <p role="alert" className={styles.obstacle}>
          {unsavedWarning}
        </p>
      )}
      <label htmlFor={id}>{label}</label>
      <div className={styles.buttons}>
        <Input id={id} autoFocus required aria-invalid={onSave === undefined} aria-describedby={`${id}h`} {...input} />
        <Button look="primary" type="submit">
          {verb}
        </Button>
        {onRemove === undefined || isAsking ? (
          <Button onClick={finish}>{isAsking ? t("Discard") : t("Cancel")}</Button>
        ) : (
          <Button onClick={() => mutate(onRemove)}>{t("Remove")}</Button>
        )}
      </div>
      <p id={`${id}h`} aria-live="polite" className={error === null ? styles.note : styles.problem}>
        {problemOf(error) || hint}
      </p>
    </form>
  );
}

/** Holds back actions while a value is unsaved. `proceed` runs the last action that was held back. */
function useUnsavedQuestion(isUnsaved: boolean, isSaving: boolean) {
  const [held, setHeld] = useState<() => void>();
  const [ask] = useState(() => (action: () => void) => setHeld(() => action));
  // The user has typed the saved value again, so the question no longer applies.
  if (held !== undefined && !isUnsaved && !isSaving) setHeld(undefined);
  useEffect(() => (isUnsaved ? holdUnsavedInput(ask) : undefined), [isUnsaved, ask]);
  useBlocker({
    disabled: !isUnsaved,
    shouldBlockFn: () => {
      ask(() => undefined);
      return true;
    },
  });
  return { isAsking: held !== undefined && isUnsaved, ask, proceed: () => held?.() };
}
