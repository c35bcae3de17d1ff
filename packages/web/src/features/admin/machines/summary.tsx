import type { GetOverviewResponse, Problem } from "@holdfast/proto/machines/v1/machines";
import { useNavigate } from "@tanstack/react-router";
import { Info, OctagonX, TriangleAlert } from "lucide-react";
import type { ReactNode } from "react";
import { Button } from "../../../ui/button.tsx";
import { openAdminDialog } from "../admin-store.ts";
import styles from "./machines.module.css";

/** The page's second sentence: what can fail now, with the next step. */
export function WhatCanFail({
  overview: { tolerance, machines },
}: {
  readonly overview: GetOverviewResponse;
}): ReactNode {
  const navigate = useNavigate();
  if (tolerance === undefined) return null;
  const { sentence, nextStep, action, machineId } = tolerance;
  const machine = machines.find((each) => each.machineId === machineId);
  return (
    <div className={styles["tolerance"]}>
      <p data-testid="tolerance">{sentence}</p>
      <p className={styles["small"]}>
        {nextStep === "" ? (
          "Files would stay readable and writable."
        ) : (
          <>
            <b>Next step:</b> {nextStep}
          </>
        )}
      </p>
      {action === "addMachine" && <Button onClick={() => void navigate({ to: "/admin/add" })}>Add a machine</Button>}
      {(action === "addMaster" || action === "addGateway") && machine !== undefined && (
        <Button onClick={(event) => openAdminDialog({ kind: "machine", machine, change: action }, event.currentTarget)}>
          See what changes
        </Button>
      )}
    </div>
  );
}

/** Everything that needs an administrator, with cause and action. */
export function NeedsYou({ problems }: { readonly problems: readonly Problem[] }): ReactNode {
  return (
    <section className={styles["needs"]} aria-labelledby="needs">
      <h2 id="needs">
        Needs you <span>{problems.length}</span>
      </h2>
      {problems.length === 0 && <p className={styles["small"]}>Nothing.</p>}
      <ul>
        {problems.map(({ kind, subject, severity, title, cause, action }) => {
          const Icon = severity === "critical" ? OctagonX : severity === "warning" ? TriangleAlert : Info;
          return (
            <li key={`${kind} ${subject}`} data-problem={kind}>
              <Icon size={16} className={styles[severity]} role="img" aria-label={severity} />
              <div>
                <p>{title}</p>
                <p className={styles["small"]}>
                  {cause} <b>{action}</b>
                </p>
              </div>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
