import { setTimeout as delay } from "node:timers/promises";
import type { GetOverviewResponse, Machine } from "@holdfast/proto/machines/v1/machines";
import { sendCommand } from "../admin/carry-out.ts";
import { joinTokenDocument, joinTokenOptions, showJoinCommand } from "../admin/join-command.ts";
import { findMachine, machinesTable, overviewDocument, readOverview, toleranceText } from "../admin/overview.ts";
import { defineCommand, type CommandContext } from "../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../exit-code.ts";
import { openSession, type Session } from "../session.ts";
import { confirm } from "../terminal.ts";
import { anyText, duration, oneOf, yesOption } from "../values.ts";

const pollMs = 500;

const machineArgument = { machine: { value: anyText("MACHINE", "machine"), help: "the name of a machine" } } as const;
const timeoutOption = { value: duration, default: "5m", help: "how long to wait until it is done" } as const;

export const adminMachineLs = defineCommand({
  name: "admin machine ls",
  summary: "list machines, their roles, and which can fail now",
  examples: ["holdfast admin machine ls"],
  async run(_given, context) {
    show(await readOverview(await openSession(), context.signal), context);
  },
});

export const adminMachineAdd = defineCommand({
  name: "admin machine add",
  summary: "print the line to run on a new machine",
  options: joinTokenOptions,
  examples: ["holdfast admin machine add"],
  async run({ ttl, nodeOnly }, context) {
    const session = await openSession();
    const token = await session.admin.createJoinToken({ lifetimeMs: BigInt(ttl), givesKeys: !nodeOnly });
    const issued = { ...token, command: `npx holdfast join ${token.joinToken}` };
    context.output.document(joinTokenDocument(issued));
    showJoinCommand(issued, context);
  },
});

export const adminMachineSet = defineCommand({
  name: "admin machine set",
  summary: "give a machine a role, or take it away",
  details: "The cluster serves meanwhile.",
  arguments: machineArgument,
  options: {
    master: { value: oneOf("yes", "no"), help: "whether it runs a master" },
    gateway: { value: oneOf("yes", "no"), help: "whether it runs a gateway" },
    timeout: timeoutOption,
  },
  examples: ["holdfast admin machine set attic --gateway yes"],
  async run(given, context) {
    const [master, gateway] = [given.master, given.gateway].map((word) =>
      word === undefined ? undefined : word === "yes",
    );
    if (master === undefined && gateway === undefined) throw new UsageError("Give --master, --gateway or both.");
    const session = await openSession();
    const { machineId } = findMachine(await readOverview(session), given.machine);
    await sendCommand(session, { case: "setRoles", value: { machineId, master, gateway } }, context);
    await untilDone(session, given.timeout, context, (machines) =>
      machines.every((machine) => machine.machineId !== machineId || hasSettledRoles(machine)),
    );
  },
});

export const adminMachineRemove = defineCommand({
  name: "admin machine remove",
  summary: "remove a machine permanently",
  arguments: machineArgument,
  options: {
    force: { help: 'also if its nodes are not drained; last replicas are only given up by "holdfast admin fsck"' },
    timeout: timeoutOption,
    yes: yesOption,
  },
  examples: ["holdfast admin machine remove attic"],
  async run(given, context) {
    const session = await openSession();
    const { machineId, name } = findMachine(await readOverview(session), given.machine);
    if (!given.yes) {
      if (!context.terminal.isInteractive) throw new UsageError("Nothing was changed. Add --yes to go on.");
      await confirm(context.terminal, `Really remove ${name} permanently?`);
    }
    await sendCommand(session, { case: "removeMachine", value: { machineId, isForced: given.force } }, context);
    await untilDone(session, given.timeout, context, (machines) =>
      machines.every((machine) => machine.machineId !== machineId),
    );
  },
});

/**
 * Whether a machine has finished changing roles: its master is neither joining nor leaving, and its gateway is as
 * requested.
 */
function hasSettledRoles({ masterRole, hasGateway, gatewayUrl }: Machine): boolean {
  return ["", "leader", "master", "standby"].includes(masterRole) && hasGateway === (gatewayUrl !== "");
}

/** Polls the overview until `isDone` accepts the machines, then prints it. Errors: `ExitSignal` after the timeout. */
async function untilDone(
  session: Session,
  timeoutMs: number,
  context: CommandContext,
  isDone: (machines: readonly Machine[]) => boolean,
): Promise<void> {
  const { output, signal } = context;
  output.note("Requested. The cluster goes on with it even if you press Ctrl+C.");
  const untilMs = performance.now() + timeoutMs;
  while (performance.now() < untilMs) {
    const overview = await readOverview(session, signal);
    if (isDone(overview.machines)) return show(overview, context);
    await delay(pollMs, undefined, { signal });
  }
  throw new ExitSignal(exitCodes.unhealthy, "It is not done yet. See: holdfast admin health");
}

function show(overview: GetOverviewResponse, { output }: CommandContext): void {
  output.document(overviewDocument(overview));
  output.line(`${toleranceText(overview)}\n\n${machinesTable(overview)}`);
}
