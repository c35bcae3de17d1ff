import { dayMs, hourMs, minuteMs } from "@holdfast/base";
import { useContext, type ReactNode } from "react";
import { formatDuration } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { Button } from "../../../ui/button.tsx";
import { NodeNames } from "../node-names.ts";
import { Shape } from "../parts/state-mark.tsx";
import { useCopy } from "../parts/use-copy.tsx";
import { useAdmin } from "../use-admin.ts";
import styles from "./form.module.css";

/** The choices for how long a join token is valid. */
export const tokenLifetimes = [
  [10 * minuteMs, "10 minutes"],
  [hourMs, "1 hour"],
  [dayMs, "1 day"],
  [7 * dayMs, "7 days"],
] as const;

/** A join token with the command that uses it. */
export interface IssuedToken {
  readonly joinTokenId: number;
  readonly command: string;
  readonly expiresAtMs: number;
}

/** Shows the command to copy, and whether a node has joined with it. */
export function JoinCommand({ issued }: { readonly issued: IssuedToken }): ReactNode {
  const { fleet } = useAdmin();
  const copy = useCopy(issued.command);
  const nameOf = useContext(NodeNames);
  const token = fleet?.joinTokens.find(({ joinTokenId }) => joinTokenId === issued.joinTokenId);
  // The id is 0 until a node has used the token.
  const joinedId = token?.usedByNodeId ?? 0;
  return (
    <>
      <p className={styles["muted"]}>
        Type this on the new machine, in a copy of this repository. It works once, and is not shown again.
      </p>
      <code className={styles["command"]} data-testid="join-command" tabIndex={0}>
        {issued.command}
      </code>
      <div className={styles["row"]}>
        <Button onClick={copy.onClick}>
          {copy.icon}
          Copy the command
        </Button>
        <span className={styles["muted"]} role="status">
          {copy.message}
        </span>
      </div>
      <p className={styles["waiting"]} role="status">
        <Shape tone={joinedId > 0 ? "ok" : "unknown"} />
        {joinedId > 0
          ? `${nameOf(joinedId)} has joined.`
          : `Waiting for the node; valid for ${formatDuration(Math.max(0, issued.expiresAtMs - nowMs()))}.`}
      </p>
    </>
  );
}
