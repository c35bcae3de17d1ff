import { checkInvariants } from "../../core/invariants.ts";
import { CommandError } from "./command-error.ts";
import type { ScriptCommand } from "./datadriven.ts";
import type { EnvNode, Envelope } from "./env-node.ts";

/** Carries out one command of a script. */
export type Handler = (env: InteractionEnv, command: ScriptCommand) => void;

/** The environment of etcd's interaction scripts: nodes, messages between them, and the commands. */
export class InteractionEnv {
  readonly nodes: EnvNode[] = [];
  messages: Envelope[] = [];
  #isQuiet = false;
  #lines: string[] = [];
  readonly #handlers: Readonly<Record<string, Handler>>;

  constructor(handlers: Readonly<Record<string, Handler>>) {
    this.#handlers = handlers;
  }

  /** Runs a command. Returns its output, or `ok` if there is none. */
  run(command: ScriptCommand): string {
    this.#lines = [];
    const handler = this.#handlers[command.name];
    if (handler === undefined) return `unknown command ${command.name}`;
    const wasQuiet = this.#isQuiet;
    let failure: string | undefined;
    try {
      handler(this, command);
    } catch (thrown) {
      if (!(thrown instanceof CommandError)) throw thrown;
      failure = thrown.message;
    }
    // Nodes in the scripts begin at term 0 with a snapshot of term 1, which never happens with a real log, so they are
    // not checked at term 0.
    for (const node of this.nodes) if (node.core.view().term > 0) checkInvariants(node.core.view());
    // A log level given to a single command is reset afterwards.
    const isSilent = this.#isQuiet || wasQuiet;
    if (command.name === "stabilize") this.#isQuiet = wasQuiet;
    if (failure !== undefined && !isSilent) this.#lines.push(failure);
    const text = isSilent ? (failure ?? "") : this.#lines.join("\n");
    return text === "" ? "ok" : text;
  }

  print(line: string): void {
    this.#lines.push(line);
  }

  /** Indents everything that `body` prints by two spaces. */
  indent(body: () => void): void {
    const outer = this.#lines;
    this.#lines = [];
    body();
    const inner = this.#lines.flatMap((text) => text.split("\n"));
    this.#lines = outer;
    for (const line of inner) this.#lines.push(`  ${line}`);
  }

  /** With level `none` nothing at all is printed. */
  setLevel(level: string): void {
    if (!["debug", "info", "warn", "error", "fatal", "none"].includes(level.toLowerCase())) {
      throw new CommandError(`log levels must be either of [DEBUG INFO WARN ERROR FATAL NONE]`);
    }
    this.#isQuiet = level.toLowerCase() === "none";
  }

  /** A node by its number, from 1. */
  node(id: number): EnvNode {
    const node = this.nodes[id - 1];
    if (node === undefined) throw new Error(`the script names node ${id}, which does not exist`);
    return node;
  }
}
