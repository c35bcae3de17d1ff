import type { GatewayAnswer } from "./probe-gateway.ts";

/** What a supervisor knows of a start that is not ready. */
export interface StartState {
  readonly runPath: string;
  /** Processes of this machine that ended during the start, with the reason. */
  readonly ended: readonly { readonly name: string; readonly reason: string }[];
  /** Why the leader does not answer this machine; empty if it does. */
  readonly leaderTrouble: string;
  /** Undefined on a machine without a gateway. `answer` is that of `/readyz`. */
  readonly gateway: { readonly origin: string; readonly answer: GatewayAnswer | undefined } | undefined;
}

/**
 * Explains to the operator why a start is not ready and what to do. Root causes are listed before their consequences.
 */
export function explainNotReady({ runPath, ended, leaderTrouble, gateway }: StartState): string {
  const causes = ended.map(({ name, reason }) => `${name} has ended (${reason}); read ${runPath}/${name}.log.`);
  return [...causes, leaderTrouble || explainWithLeader(runPath, gateway)].join(" ");
}

function explainWithLeader(runPath: string, gateway: StartState["gateway"]): string {
  if (gateway === undefined || gateway.answer?.isOk === true)
    return `No node of this machine has joined the cluster yet. Read ${runPath}/node-1.log, and check the firewalls between the machines.`;
  if (gateway.answer === undefined)
    return `The gateway does not answer at ${gateway.origin}. Read ${runPath}/gateway-1.log.`;
  return `The gateway at ${gateway.origin} says: ${gateway.answer.text.trim().replace(/\.$/, "")}. More is in the logs in ${runPath}.`;
}
