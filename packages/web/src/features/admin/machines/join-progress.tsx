import { formatBytes } from "@holdfast/base";
import type { GetOverviewResponse, Machine } from "@holdfast/proto/machines/v1/machines";
import { Check } from "lucide-react";
import type { ReactNode } from "react";
import form from "../dialogs/dialogs.module.css";
import styles from "./add-machine.module.css";

interface Step {
  readonly title: string;
  readonly isDone: boolean;
  /** Shown once it is done. */
  readonly detail: string;
}

function stepsOf({
  name,
  host,
  nodeIds,
  condition,
  wantsMaster,
  masterRole,
  hasGateway,
  gatewayUrl,
}: Machine): readonly Step[] {
  const master = {
    title: "It is a master",
    isDone: ["leader", "master", "standby"].includes(masterRole),
    detail: masterRole === "standby" ? "a standby, until there is a third" : "with a vote",
  };
  return [
    { title: "Line was run", isDone: true, detail: `${name}, ${host}` },
    {
      title: "It takes copies",
      isDone: nodeIds.length > 0,
      detail: `${formatBytes(Number(condition?.diskFreeBytes ?? 0))} free`,
    },
    ...(wantsMaster ? [master] : []),
    ...(hasGateway ? [{ title: "It serves this page", isDone: gatewayUrl !== "", detail: gatewayUrl }] : []),
  ];
}

/** How far the machine is that joins with a token. */
export function JoinProgress({
  overview,
  joinTokenId,
}: {
  readonly overview: GetOverviewResponse;
  readonly joinTokenId: number;
}): ReactNode {
  const machine = overview.machines.find((each) => each.joinTokenId === joinTokenId);
  const steps = machine === undefined ? [{ title: "Line was run", isDone: false, detail: "" }] : stepsOf(machine);
  const isIn = steps.every(({ isDone }) => isDone);
  return (
    <section className={styles["progress"]} aria-labelledby="progress" aria-live="polite">
      <h2 id="progress">
        {machine === undefined ? "Waiting for the machine" : `${machine.name} is ${isIn ? "in" : "joining"}`}
      </h2>
      <p className={form["muted"]}>You can leave this page. It goes on by itself.</p>
      <ol>
        {steps.map(({ title, isDone, detail }) => (
          <li key={title} data-done={isDone}>
            <span role="img" aria-label={isDone ? "done" : "not yet"}>
              {isDone && <Check size={14} aria-hidden />}
            </span>
            <div>
              {title}
              {isDone && <p className={form["muted"]}>{detail}</p>}
            </div>
          </li>
        ))}
      </ol>
      {isIn && (
        <p className={form["muted"]}>
          {overview.tolerance?.sentence} {overview.tolerance?.nextStep}
        </p>
      )}
    </section>
  );
}
