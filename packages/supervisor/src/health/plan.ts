/** The answer of a role's own `/readyz`, or undefined if the role did not answer. */
export type RoleAnswer = { readonly isOk: boolean; readonly text: string } | undefined;

/** What the leader last said about this machine. */
export type LeaderAnswer =
  | { readonly kind: "none" }
  /** `notReadyReason` is empty if the leader has no objection. */
  | { readonly kind: "verdict"; readonly notReadyReason: string };

/** The facts about a machine whose roles have been started. */
export interface RunningFacts {
  /** The names of the roles that have exited and are not running now. */
  readonly exitedNames: readonly string[];
  /** Whether every running node had joined the cluster when the leader was asked. */
  readonly haveNodesJoined: boolean;
  readonly leader: LeaderAnswer;
  /** Undefined on a machine without a gateway. */
  readonly gateway: { readonly answer: RoleAnswer } | undefined;
}

/**
 * Returns why a running machine is not ready, or undefined if it is ready. Anyone who can reach the health port can
 * read the reason, so it contains no paths or addresses.
 */
export function explainUnready({ exitedNames, haveNodesJoined, leader, gateway }: RunningFacts): string | undefined {
  const [exitedName] = exitedNames;
  if (exitedName !== undefined) return `${exitedName} is not running. See run/${exitedName}.log in the data folder.`;
  if (leader.kind === "none")
    return "No leader has answered this machine yet. A majority of the masters must be online.";
  if (!haveNodesJoined) return "A node on this machine has not joined the cluster yet.";
  if (leader.notReadyReason !== "") return leader.notReadyReason;
  if (gateway === undefined) return undefined;
  const { answer } = gateway;
  if (answer === undefined) return "The gateway is not responding yet.";
  return answer.isOk ? undefined : `The gateway is not ready: ${answer.text.trim()}`;
}
