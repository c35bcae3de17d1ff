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
import { problemOf, useMutation } from "../../lib/query.ts";
import { Button } from "../../ui/button.tsx";
import { PasswordInput } from "../../ui/password-input.tsx";
import { holdUnsavedInput } from "../../ui/unsaved-input.ts";
import styles from "./link-section.module.css";

/** Runs an action that replaces the form, after asking about anything that the user has typed into it. */
export type LeaveForm = (action: () => void) => void;

export interface SettingFormProps {
  /** The setting in lower case, such as "password". */
  readonly name: string;
  readonly label: string;
  readonly input: ComponentProps<"input">;
  readonly hint: string;
  /** The field shows a value that the link does not have. That includes a suggested one, which looks as if it were set. */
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
 * One field with its buttons. Esc closes it, and leaves the dialog open. An unsaved value is never dropped silently: copying
 * the link, closing the dialog or leaving the page first asks whether to save it.
 */
export function SettingForm(props: SettingFormProps): ReactNode {
  const { name, label, input, hint, isUnsaved, verb = "Save", onSave, onRemove, onClose } = props;
  const id = useId();
  const form = useRef<HTMLFormElement>(null);
  const [isTyped, setTyped] = useState(false);
  const { isAsking, ask, proceed } = useUnsavedQuestion(isUnsaved);
  useEffect(() => void (isAsking && form.current?.querySelector("input")?.focus()), [isAsking]);
  const finish = () => {
    onClose();
    proceed();
  };
  const { mutate, error, isPending } = useMutation({
    mutationFn: (action: () => Promise<unknown>) => action(),
    onSuccess: finish,
  });
  const leave: LeaveForm = (action) => (isTyped && isUnsaved ? ask(action) : action());
  useImperativeHandle(props.leave, () => leave);
  const Input = input.type === "password" ? PasswordInput : "input";
  return (
    <form
      ref={form}
      className={styles["form"]}
      onInput={() => setTyped(true)}
      onSubmit={(event) => {
        event.preventDefault();
        if (onSave !== undefined && !isPending) mutate(onSave);
      }}
      onKeyDown={(event) => {
        if (event.key !== "Escape") return;
        event.stopPropagation();
        if (!isAsking) leave(onClose);
      }}
    >
      {isAsking && !isPending && (
        <p role="alert" className={styles["obstacle"]}>
          This {name} is not saved yet. Save it or discard it to continue.
        </p>
      )}
      <label htmlFor={id}>{label}</label>
      <div className={styles["buttons"]}>
        <Input id={id} autoFocus required aria-invalid={onSave === undefined} aria-describedby={`${id}h`} {...input} />
        <Button look="primary" type="submit">
          {verb}
        </Button>
        {onRemove === undefined || isAsking ? (
          <Button onClick={finish}>{isAsking ? "Discard" : "Cancel"}</Button>
        ) : (
          <Button onClick={() => mutate(onRemove)}>Remove</Button>
        )}
      </div>
      <p id={`${id}h`} aria-live="polite" className={styles[error === null ? "note" : "problem"]}>
        {problemOf(error) || hint}
      </p>
    </form>
  );
}

/** Holds back actions while a value is unsaved. `proceed` runs the last action that was held back. */
function useUnsavedQuestion(isUnsaved: boolean) {
  const [isAsked, setAsked] = useState(false);
  const held = useRef<() => void>(undefined);
  const [ask] = useState(() => (action: () => void) => {
    held.current = action;
    setAsked(true);
  });
  useEffect(() => (isUnsaved ? holdUnsavedInput(ask) : undefined), [isUnsaved, ask]);
  useBlocker({
    disabled: !isUnsaved,
    shouldBlockFn: () => {
      ask(() => undefined);
      return true;
    },
  });
  return { isAsking: isAsked && isUnsaved, ask, proceed: () => held.current?.() };
}
