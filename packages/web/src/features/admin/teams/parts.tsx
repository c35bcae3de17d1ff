/** What the pages of groups and team folders, and the dialogs about a person's sharing, have in common. */
import { Ellipsis } from "lucide-react";
import { useId, type FormEvent, type InputHTMLAttributes, type ReactNode } from "react";
import { explainFailure } from "../../../lib/failure.ts";
import { formText } from "../../../lib/form-text.ts";
import { problemOf, queryClient, useMutation } from "../../../lib/query.ts";
import { after } from "../../../lib/time.ts";
import { Button, IconButton } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { openMenu, type MenuItem } from "../../../ui/overlay-store.ts";
import { showToast } from "../../../ui/toast-store.ts";
import form from "../actions/form.module.css";
import { Problem } from "../actions/problem.tsx";
import table from "../people/people-page.module.css";

/** Loads groups, team folders and accounts again. */
function reloadTeams(): Promise<void> {
  return queryClient.invalidateQueries({ queryKey: ["admin"] });
}

/** Like `problemOf`, but shows the server's own message where the usual advice would talk about files. */
export function refusalOf(error: Error | null): string {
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
   * Receives a function that reads a field by its name, and returns the text for a toast. Errors are shown in the
   * dialog.
   */
  readonly save: (field: (name: string) => string) => Promise<string>;
  readonly onClose: () => void;
  readonly children?: ReactNode;
}

/** A dialog that saves its fields and closes. */
export function FormDialog(props: FormDialogProps): ReactNode {
  const { title, text, verb, isDangerous = false, isDisabled = false, save, onClose, children } = props;
  const formId = useId();
  const { mutate, error, isPending } = useMutation({
    mutationFn: (data: FormData) => save((name) => formText(data, name).trim()),
    onSuccess: (done) => {
      onClose();
      showToast(done);
    },
    onSettled: () => void reloadTeams(),
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    mutate(new FormData(event.currentTarget));
  };
  return (
    <Modal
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
        <span id={hintId} className={form["muted"]}>
          {hint}
        </span>
      )}
    </div>
  );
}

/** A row of `NamedTable`. */
export interface NamedRow {
  readonly name: string;
  /** One for each title. */
  readonly cells: readonly ReactNode[];
  readonly actions: readonly MenuItem[];
}

interface NamedTableProps {
  readonly label: string;
  readonly titles: readonly string[];
  /** Undefined while they load. */
  readonly rows: readonly NamedRow[] | undefined;
  readonly error: Error | null;
  /** Shown without rows. */
  readonly empty: string;
}

/** A table whose rows each have a name and a menu. On a narrow screen, each row becomes a card. */
export function NamedTable({ label, titles, rows, error, empty }: NamedTableProps): ReactNode {
  if (rows === undefined) return <Problem text={problemOf(error)} />;
  if (rows.length === 0) return <p className={`${table["people"]} ${table["quiet"]}`}>{empty}</p>;
  return (
    <div className={`${table["people"]} ${table["frame"]}`}>
      <table className={table["table"]} role="table" aria-label={label}>
        <thead role="rowgroup">
          <tr role="row">
            {["Name", ...titles].map((title) => (
              <th key={title} role="columnheader" scope="col">
                {title}
              </th>
            ))}
            <th role="columnheader" scope="col">
              <span className="visually-hidden">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody role="rowgroup">
          {rows.map((row) => (
            <Row key={row.name} row={row} titles={titles} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({ row, titles }: { readonly row: NamedRow; readonly titles: readonly string[] }): ReactNode {
  const label = `Actions on ${row.name}`;
  // Each action runs in the next task, because the click on the menu item would count as a click outside its dialog and
  // close it.
  const items = row.actions.map((item) => ({ ...item, onSelect: () => void after(0, item.onSelect) }));
  return (
    <tr role="row">
      <th role="rowheader" scope="row">
        <span className={table["names"]}>{row.name}</span>
      </th>
      {titles.map((title, position) => (
        <td key={title} role="cell" data-title={title}>
          <span className={table["names"]}>{row.cells[position]}</span>
        </td>
      ))}
      <td role="cell" className={table["actions"]}>
        <IconButton
          label={label}
          aria-haspopup="menu"
          onClick={({ currentTarget }) => openMenu({ label, anchor: currentTarget, align: "end", items })}
        >
          <Ellipsis size={18} />
        </IconButton>
      </td>
    </tr>
  );
}
