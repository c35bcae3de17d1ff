import { create } from "@bufbuild/protobuf";
import type { Caller } from "@holdfast/gateway";
import { FleetCommandSchema, type FleetCommand } from "@holdfast/proto/fleet/v1/fleet";
import type { Steering } from "../faults/fault-injector.ts";
import { type Outcome, PatientCaller, type PatientCallerDeps } from "./patient-caller.ts";

/** How often, and at most how many times, to check whether a node is empty. */
const emptyCheckMs = 400;
const emptyChecksMax = 12;

export interface AdministratorDeps extends PatientCallerDeps {
  readonly caller: Caller;
  /** Id of the node that currently runs on a machine. */
  readonly nodeIdOn: (machine: string) => number | undefined;
}

/** Drains, removes and activates nodes. Refusals are ignored, because they are legitimate. */
export class Administrator implements Steering {
  readonly #deps: AdministratorDeps;
  readonly #patient: PatientCaller;
  readonly #commands: Promise<void>[] = [];
  /**
   * The nodes that have been removed. They are tracked because repeating the command for a removed node also succeeds,
   * and must not count as a second removal.
   */
  readonly #removed = new Set<number>();
  /** Machines whose node is being removed. */
  readonly #removing = new Set<string>();

  constructor(deps: AdministratorDeps) {
    this.#deps = deps;
    this.#patient = new PatientCaller(deps);
  }

  drain(machine: string): void {
    this.#send(machine, (nodeId) => ({ case: "drainNode", value: { nodeId } }));
  }

  activate(machine: string): void {
    this.#send(machine, (nodeId) => ({ case: "activateNode", value: { nodeId } }));
  }

  removeOrActivate(machine: string, onRemoved: () => void): void {
    if (this.#removing.has(machine)) return;
    this.#removing.add(machine);
    const ask = (triesLeft: number): void => {
      const isAsked = this.#send(
        machine,
        (nodeId) => ({ case: "removeNode", value: { nodeId, isForced: false } }),
        async (outcome, nodeId) => {
          if (outcome.kind === "done") {
            if (!this.#removed.has(nodeId)) onRemoved();
            this.#removed.add(nodeId);
            this.#removing.delete(machine);
            return;
          }
          if (triesLeft === 0) {
            this.#removing.delete(machine);
            return this.activate(machine);
          }
          await this.#deps.process.timers.sleep(emptyCheckMs);
          ask(triesLeft - 1);
        },
      );
      if (!isAsked) this.#removing.delete(machine);
    };
    ask(emptyChecksMax);
  }

  /** Waits for the answers to all commands. */
  async settled(): Promise<void> {
    // New commands may be added during the loop.
    for (const command of this.#commands) await command;
  }

  /** Returns false if there is no node on the machine. */
  #send(
    machine: string,
    commandOf: (nodeId: number) => NonNullable<Parameters<typeof wrap>[0]>,
    onAnswer?: (outcome: Outcome<unknown>, nodeId: number) => void | Promise<void>,
  ): boolean {
    const nodeId = this.#deps.nodeIdOn(machine);
    if (nodeId === undefined) return false;
    const command = wrap(commandOf(nodeId));
    // Commands must not overtake each other, because a node can only be activated after its drain.
    const before = this.#commands.at(-1) ?? Promise.resolve();
    this.#commands.push(
      before.then(async () => {
        await onAnswer?.(
          await this.#patient.call(({ fleet }, scope) => fleet.change(this.#deps.caller, command, scope)),
          nodeId,
        );
      }),
    );
    return true;
  }
}

type CommandInit = NonNullable<Parameters<typeof create<typeof FleetCommandSchema>>[1]>["command"];

function wrap(command: CommandInit): FleetCommand {
  return create(FleetCommandSchema, command === undefined ? {} : { command });
}
