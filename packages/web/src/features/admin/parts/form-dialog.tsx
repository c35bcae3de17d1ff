import { useId, type FormEvent, type InputHTMLAttributes, type ReactNode } from "react";
import { explainFailure } from "../../../lib/failure.ts";
import { formText } from "../../../lib/form-text.ts";
import { problemOf, queryClient, useMutation } from "../../../lib/query.ts";
import { Button } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import form from "../actions/form.module.css";
import { Problem } from "../actions/problem.tsx";
import { showAdminToast } from "../admin-toast.ts";

/**
 * Returns the text to show for an error. For some errors, the standard advice is about files and would be misleading
 * here, so the server's own message is used instead.
 */
function refusalOf(error: Error | null): string {
  const isPlain = error !== null && ["notFound", "nameTaken", "internal"].includes(explainFailure(error).kind);
  return isPlain ? error.message : problemOf(error);
}

interface FormDialogProps {
  readonly title: string;
  readonly text?: string;
  readonly verb: string;
  readonly isDangerous?: boolean;
  readonly isDisabled?: boolean;
  /**
   * Saves the form, and returns the text for a toast. Its argument reads a form field by name. If it throws, the dialog
   * shows the error.
   */
  readonly save: (field: (name: string) => string) => Promise<string>;
  readonly onClose: () => void;
  readonly children?: ReactNode;
}

/** A dialog that saves its fields, closes, and reloads the data of the Admin pages. */
export function FormDialog(props: FormDialogProps): ReactNode {
  const { title, text, verb, isDangerous = false, isDisabled = false, save, onClose, children } = props;
  const formId = useId();
  const { mutate, error, isPending } = useMutation({
    mutationFn: (data: FormData) => save((name) => formText(data, name).trim()),
    onSuccess: (done) => {
      onClose();
      showAdminToast(done);
    },
    onSettled: () => void queryClient.invalidateQueries({ queryKey: ["admin"] }),
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    mutate(new FormData(event.currentTarget));
  };
  return (
    <Modal
      lang="en"
      title={title}
      {...(text === undefined ? {} : { text })}
      onClose={onClose}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button
            look={isDangerous ? "danger" : "primary"}
            type="submit"
            form={formId}
            disabled={isPending || isDisabled}
          >
            {verb}
          </Button>
        </>
      }
    >
      <form id={formId} className={form["form"]} onSubmit={submit}>
        {children}
        <Problem text={refusalOf(error)} />
      </form>
    </Modal>
  );
}

const suggestedMax = 500;

interface FieldProps extends InputHTMLAttributes<HTMLInputElement> {
  readonly label: string;
  readonly hint?: string;
  readonly suggestions?: readonly { readonly value: string; readonly label: string }[];
}

/** A text field with its label. */
export function Field({ label, hint, suggestions, ...input }: FieldProps): ReactNode {
  const [id, hintId, listId] = [useId(), useId(), useId()];
  return (
    <div className={form["field"]}>
      <label htmlFor={id}>{label}</label>
      <input
        id={id}
        className={form["input"]}
        autoComplete="off"
        list={suggestions && listId}
        aria-describedby={hint && hintId}
        {...input}
      />
      {suggestions !== undefined && (
        <datalist id={listId}>
          {suggestions.slice(0, suggestedMax).map((option) => (
            <option key={option.value} {...option} />
          ))}
        </datalist>
      )}
      {hint !== undefined && (
        <span id={hintId} className={form["muted"]} aria-live="polite">
          {hint}
        </span>
      )}
    </div>
  );
}
