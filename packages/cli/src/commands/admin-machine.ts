import { setTimeout as delay } from "node:timers/promises";
import type { GetOverviewResponse, Machine } from "@holdfast/proto/machines/v1/machines";
import { sendCommand } from "../admin/carry-out.ts";
import { joinTokenDocument, showJoinCommand } from "../admin/join-command.ts";
import { findMachine, machinesTable, overviewDocument, readOverview, toleranceText } from "../admin/overview.ts";
import { parseDurationMs, parseWords, type Parsed } from "../arguments.ts";
import type { Command, CommandContext } from "../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../exit-code.ts";
import { openSession, type Session } from "../session.ts";

const text = { type: "string" } as const;
const flag = { type: "boolean" } as const;

export const adminMachineLs: Command = {
  usage: "admin machine ls",
  summary: "machines with their roles and versions, and which of them can fail now",
  async run(words, context) {
    parseWords(words, {}, { min: 0, max: 0, usage: adminMachineLs.usage });
    show(await readOverview(await openSession(), context.signal), context);
  },
};

export const adminMachineAdd: Command = {
  usage: "admin machine add [--node-only] [--ttl 1h]",
  summary: "print the line for a new machine; with --node-only it does not get the cluster's keys",
  async run(words, context) {
    const parsed = parseWords(
      words,
      { "node-only": flag, ttl: text },
      { min: 0, max: 0, usage: adminMachineAdd.usage },
    );
    const lifetimeMs = BigInt(Math.round(parseDurationMs(parsed.text("ttl") ?? "1h")));
    const token = await (
      await openSession()
    ).admin.createJoinToken({ lifetimeMs, givesKeys: !parsed.flag("node-only") });
    const issued = { ...token, command: `npx holdfast join ${token.joinToken}` };
    context.output.document(joinTokenDocument(issued));
    showJoinCommand(issued, context);
  },
};

export const adminMachineSet: Command = {
  usage: "admin machine set NAME [--master yes|no] [--gateway yes|no] [--timeout 5m]",
  summary: "give a machine a role or take it away, while the cluster serves",
  async run(words, context) {
    const parsed = parseWords(
      words,
      { master: text, gateway: text, timeout: text },
      { min: 1, max: 1, usage: adminMachineSet.usage },
    );
    const [master, gateway] = ["master", "gateway"].map((role) => {
      const word = parsed.text(role);
      if (word !== undefined && word !== "yes" && word !== "no")
        throw new UsageError(`--${role} is yes or no, not "${word}".`);
      return word === undefined ? undefined : word === "yes";
    });
    if (master === undefined && gateway === undefined) throw new UsageError(`usage: holdfast ${adminMachineSet.usage}`);
    const session = await openSession();
    const { machineId } = findMachine(await readOverview(session), parsed.positionals[0] ?? "");
    await sendCommand(session, { case: "setRoles", value: { machineId, master, gateway } }, context);
    await untilDone(session, parsed, context, (machines) =>
      machines.every((machine) => machine.machineId !== machineId || hasItsRoles(machine)),
    );
  },
};

export const adminMachineRemove: Command = {
  usage: "admin machine remove NAME [--force] [--yes] [--timeout 5m]",
  summary:
    "remove a machine permanently; --force if its nodes are not drained (last copies are given up only by admin fsck)",
  async run(words, context) {
    const parsed = parseWords(
      words,
      { force: flag, yes: flag, timeout: text },
      { min: 1, max: 1, usage: adminMachineRemove.usage },
    );
    const session = await openSession();
    const { machineId, name } = findMachine(await readOverview(session), parsed.positionals[0] ?? "");
    if (!parsed.flag("yes")) {
      if (!context.terminal.isInteractive) throw new UsageError("Nothing was changed. Add --yes to go on.");
      if (!/^y(es)?$/i.test((await context.terminal.ask(`Really remove ${name} permanently? [y/N] `)).trim()))
        throw new ExitSignal(exitCodes.other, "Nothing was changed.");
    }
    await sendCommand(
      session,
      { case: "removeMachine", value: { machineId, isForced: parsed.flag("force") } },
      context,
    );
    await untilDone(session, parsed, context, (machines) =>
      machines.every((machine) => machine.machineId !== machineId),
    );
  },
};

function hasItsRoles({ masterRole, hasGateway, gatewayUrl }: Machine): boolean {
  return ["", "leader", "master", "standby"].includes(masterRole) && hasGateway === (gatewayUrl !== "");
}

async function untilDone(
  session: Session,
  parsed: Parsed,
  context: CommandContext,
  isDone: (machines: readonly Machine[]) => boolean,
): Promise<void> {
  const { output, signal } = context;
  output.note("Requested. The cluster goes on with it even if you press Ctrl+C.");
  const untilMs = performance.now() + parseDurationMs(parsed.text("timeout") ?? "5m");
  while (performance.now() < untilMs) {
    const overview = await readOverview(session, signal);
    if (isDone(overview.machines)) return show(overview, context);
    await delay(500, undefined, { signal });
  }
  throw new ExitSignal(exitCodes.unhealthy, "It is not done yet. See: holdfast admin health");
}

function show(overview: GetOverviewResponse, { output }: CommandContext): void {
  output.document(overviewDocument(overview));
  output.line(`${toleranceText(overview)}\n\n${machinesTable(overview)}`);
}
