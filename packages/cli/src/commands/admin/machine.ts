import { setTimeout as delay } from "node:timers/promises";
import { commandNamesOf } from "@holdfast/base";
import type { GetOverviewResponse, Machine } from "@holdfast/proto/machines/v1/machines";
import { installation } from "@holdfast/runtime/installation";
import { sendCommand } from "../../admin/carry-out.ts";
import { joinTokenDocument, joinTokenOptions, showJoinCommand } from "../../admin/join-command.ts";
import {
  findMachineByName,
  machinesTable,
  overviewDocument,
  readOverview,
  toleranceText,
} from "../../admin/overview.ts";
import { defineCommand, type CommandContext } from "../../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../../exit-code.ts";
import { openSession, type Session } from "../../session.ts";
import { confirm } from "../../terminal.ts";
import { anyText, duration, oneOf, yesOption } from "../../values.ts";

const pollMs = 500;

const machineArgument = { machine: { value: anyText("MACHINE", "machine"), help: "the name of a machine" } } as const;
const timeoutOption = { value: duration, default: "5m", help: "how long to wait for the change to finish" } as const;

export const adminMachineLs = defineCommand({
  name: "admin machine ls",
  summary: "list machines, their roles and single points of failure",
  examples: ["holdfast admin machine ls"],
  async run(_given, context) {
    show(await readOverview(await openSession(), context.signal), context);
  },
});

export const adminMachineAdd = defineCommand({
  name: "admin machine add",
  summary: "print the join command for a new machine",
  options: joinTokenOptions,
  examples: ["holdfast admin machine add"],
  async run({ ttl, nodeOnly }, context) {
    const session = await openSession();
    const token = await session.admin.createJoinToken({ lifetimeMs: BigInt(ttl), givesKeys: !nodeOnly });
    const issued = { ...token, command: `${commandNamesOf(installation()).holdfast} join ${token.joinToken}` };
    context.output.document(joinTokenDocument(issued));
    showJoinCommand(issued, context);
  },
});

export const adminMachineSet = defineCommand({
  name: "admin machine set",
  summary: "add or remove a machine's master or gateway role",
  details: "The cluster remains available during the change.",
  arguments: machineArgument,
  options: {
    master: { value: oneOf("yes", "no"), help: "whether the machine runs a master" },
    gateway: { value: oneOf("yes", "no"), help: "whether the machine runs a gateway" },
    timeout: timeoutOption,
  },
  examples: ["holdfast admin machine set attic --gateway yes"],
  async run(given, context) {
    const [master, gateway] = [given.master, given.gateway].map((word) =>
      word === undefined ? undefined : word === "yes",
    );
    if (master === undefined && gateway === undefined) throw new UsageError("Specify --master, --gateway or both.");
    const session = await openSession();
    const { machineId } = findMachineByName(await readOverview(session), given.machine);
    await sendCommand(session, { case: "setRoles", value: { machineId, master, gateway } }, context);
    await untilDone(session, given.timeout, context, (machines) =>
      machines.every((machine) => machine.machineId !== machineId || hasSettledRoles(machine)),
    );
  },
});

export const adminMachineRm = defineCommand({
  name: "admin machine rm",
  summary: "move all replicas off a machine, and remove it permanently",
  arguments: machineArgument,
  options: {
    force: {
      help: "remove the machine without draining it first; a machine that holds the last replica of a file is never removed",
    },
    timeout: timeoutOption,
    yes: yesOption,
  },
  examples: ["holdfast admin machine rm attic"],
  async run(given, context) {
    const session = await openSession();
    const { machineId, name } = findMachineByName(await readOverview(session), given.machine);
    if (!given.yes) {
      if (!context.terminal.isInteractive) throw new UsageError("Nothing was changed. Add --yes to confirm.");
      await confirm(context.terminal, `Permanently remove ${name} from the cluster?`);
    }
    const value = { machineId, isForced: given.force, drainsFirst: true };
    await sendCommand(session, { case: "removeMachine", value }, context);
    await untilDone(session, given.timeout, context, (machines) =>
      machines.every((machine) => machine.machineId !== machineId),
    );
  },
});

/**
 * Whether a machine has finished changing its roles. Its master, if it has one, must be neither joining nor leaving,
 * and a gateway must be running exactly if the machine is meant to have one.
 */
function hasSettledRoles({ masterRole, hasGateway, gatewayUrl }: Machine): boolean {
  return ["", "leader", "master", "standby"].includes(masterRole) && hasGateway === (gatewayUrl !== "");
}

/**
 * Polls the overview until `isDone` accepts its list of machines, and then prints the overview. Throws `ExitSignal`
 * after the timeout.
 */
async function untilDone(
  session: Session,
  timeoutMs: number,
  context: CommandContext,
  isDone: (machines: readonly Machine[]) => boolean,
): Promise<void> {
  const { output, signal } = context;
  output.note("The change has started. It will continue even if you press Ctrl+C.");
  const untilMs = performance.now() + timeoutMs;
  let notedNames = "";
  while (performance.now() < untilMs) {
    const overview = await readOverview(session, signal);
    if (isDone(overview.machines)) return show(overview, context);
    const away = overview.machines.filter(({ liveness, wantsMaster }) => wantsMaster && liveness === "away");
    const names = away.map(({ name }) => name).join(", ");
    if (names !== "" && names !== notedNames)
      output.note(`The change may have to wait until these machines are online again: ${names}`);
    notedNames = names;
    await delay(pollMs, undefined, { signal });
  }
  throw new ExitSignal(
    exitCodes.unhealthy,
    "The change has not finished yet. To check the cluster, run: holdfast admin health",
  );
}

function show(overview: GetOverviewResponse, { output }: CommandContext): void {
  output.document(overviewDocument(overview));
  output.line(`${toleranceText(overview)}\n\n${machinesTable(overview)}`);
}
