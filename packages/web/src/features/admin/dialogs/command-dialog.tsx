import { useId, useRef, useState, type FormEvent, type ReactNode } from "react";
import { problemOf, useMutation } from "../../../lib/query.ts";
import { randomHex } from "../../../lib/random.ts";
import { Button } from "../../../ui/button.tsx";
import { Modal } from "../../../ui/modal.tsx";
import { showToast } from "../../../ui/toast-store.ts";
import { admin, type FleetCommand, type FleetQuestion } from "../admin-client.ts";
import { closeAdminDialog, useAdminDialog } from "../admin-store.ts";
import { Problem } from "./problem.tsx";
import styles from "./dialogs.module.css";
import { PredictionView } from "./prediction-view.tsx";
import { textOf, usePrediction } from "./use-prediction.ts";

interface CommandDialogProps {
  readonly title: string;
  readonly text: string;
  /** Label of the button. */
  readonly verb: string;
  readonly isDangerous?: boolean;
  /** The command to predict and execute; undefined while the input is incomplete. */
  readonly command: FleetCommand | undefined;
  /** The question for the prediction, if it is not the command itself. */
  readonly question?: FleetQuestion;
  /** Executed instead of the command. */
  readonly perform?: () => Promise<unknown>;
  /** Message after success. */
  readonly done: string;
  /** The user must type this text to enable the button. */
  readonly wordToType?: string;
  /** Offered if the command is refused but can be forced. */
  readonly force?: { readonly label: string; readonly isOn: boolean; readonly onChange: (isOn: boolean) => void };
  readonly children?: ReactNode;
}

/**
 * A dialog that predicts the effect of a command before the user can execute it. If the command would be refused, it
 * shows the reason and disables the button.
 */
export function CommandDialog(props: CommandDialogProps): ReactNode {
  const { title, text, verb, command, force, children } = props;
  const [typed, setTyped] = useState("");
  const formId = useId();
  const requestId = useRef({ command: "", id: "" });
  const question =
    props.question ??
    (command === undefined ? undefined : { case: "command" as const, value: { command: withoutReason(command) } });
  const answer = usePrediction(question);
  const isAllowed = answer.isCurrent && answer.prediction?.refusal === "";
  const isTyped = props.wordToType === undefined || typed.trim() === props.wordToType;
  const { mutate, error, isPending } = useMutation({
    mutationFn: async () => {
      if (props.perform !== undefined) await props.perform();
      else if (command !== undefined)
        await admin.changeFleet({ requestId: idFor(requestId.current, command), command: { command } });
      closeAdminDialog();
      showToast(props.done);
    },
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (isAllowed && isTyped && !isPending) mutate();
  };
  return (
    <Modal
      title={title}
      text={text}
      isWide
      onClose={closeAdminDialog}
      returnTo={useAdminDialog.getState().returnTo}
      footer={
        <>
          <Button onClick={closeAdminDialog}>Cancel</Button>
          <Button
            look={props.isDangerous === true ? "danger" : "primary"}
            type="submit"
            form={formId}
            disabled={!isAllowed || !isTyped || isPending}
          >
            {verb}
          </Button>
        </>
      }
    >
      <form id={formId} className={styles["form"]} onSubmit={submit}>
        {children}
        <PredictionView answer={answer} />
        {force !== undefined && (force.isOn || (answer.prediction?.refusal ?? "") !== "") && (
          <label className={styles["check"]}>
            <input type="checkbox" checked={force.isOn} onChange={(event) => force.onChange(event.target.checked)} />
            {force.label}
          </label>
        )}
        {props.wordToType !== undefined && isAllowed && (
          <label className={styles["field"]}>
            Type {props.wordToType} to go on
            <input
              className={styles["input"]}
              value={typed}
              spellCheck={false}
              autoComplete="off"
              onChange={(event) => setTyped(event.target.value)}
            />
          </label>
        )}
        <Problem text={problemOf(error)} />
      </form>
    </Modal>
  );
}

/** The reason text does not affect the prediction, so remove it to avoid a new request permanentlyy letter. */
function withoutReason(command: FleetCommand): FleetCommand {
  return command.value !== undefined && "reason" in command.value
    ? ({ ...command, value: { ...command.value, reason: "" } } as FleetCommand)
    : command;
}

/** Returns the same request id for retries of the same command, so that it is executed once. */
function idFor(memory: { command: string; id: string }, command: FleetCommand): string {
  const text = textOf(command);
  if (memory.command !== text) Object.assign(memory, { command: text, id: randomHex() });
  return memory.id;
}
