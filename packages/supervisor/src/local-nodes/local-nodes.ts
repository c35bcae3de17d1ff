import { HoldfastError } from "@holdfast/base";
import { Semaphore } from "@holdfast/runtime";
import type { LocalNodesFile } from "./local-nodes-file.ts";

export interface NodeProcess {
  readonly state: "running" | "stopped" | "restarting";
  /** The process id, or 0 if the node is not running. */
  readonly pid: number;
  start(): void;
  stop(): Promise<void>;
}

export interface LocalNode extends Pick<NodeProcess, "state" | "pid"> {
  readonly name: string;
}

export interface LocalNodesOptions {
  /** Names of the nodes that the settings ask for. */
  readonly plannedNames: readonly string[];
  /** Names of existing data directories; new nodes must not reuse them. */
  readonly takenNames: readonly string[];
  readonly file: LocalNodesFile;
  /** Durably stores the join secret for a new node. */
  readonly saveJoinSecret: (name: string, joinSecret: string) => Promise<void>;
  /** Prepares a node's process with free ports, without starting it. */
  readonly makeProcess: (name: string) => Promise<NodeProcess>;
}

/** Maximum number of chunkservers on one machine. */
export const localNodesMax = 64;

/**
 * The chunkservers of this machine, including any that were added after the first start. Nodes that an administrator
 * has stopped remain stopped.
 */
export class LocalNodes {
  readonly #options: LocalNodesOptions;
  readonly #processes = new Map<string, NodeProcess>();
  readonly #known: Set<string>;
  readonly #stopped: Set<string>;
  readonly #added: Set<string>;
  readonly #lock = new Semaphore(1);
  #isEnded = false;

  constructor(options: LocalNodesOptions) {
    const { added, stopped } = options.file.content;
    this.#options = options;
    this.#added = new Set(added);
    this.#stopped = new Set(stopped);
    this.#known = new Set([...options.plannedNames, ...added]);
  }

  /** Starts all nodes except the ones that an administrator has stopped. */
  async startAll(): Promise<void> {
    for (const name of this.#known) if (!this.#stopped.has(name)) await this.#run(name);
  }

  /** The names of the nodes that have not been stopped on request. Their processes may have ended. */
  get startedNames(): readonly string[] {
    return [...this.#processes.keys()];
  }

  /** Returns all nodes, including stopped ones, in numeric order of their names. */
  list(): readonly LocalNode[] {
    return [...this.#known].sort(byNumber).map((name) => {
      const { state = "stopped", pid = 0 } = this.#processes.get(name) ?? {};
      return { name, state, pid };
    });
  }

  /**
   * Starts a stopped node, or a new node if `name` is empty, and returns the node's name. For a new node, `joinSecret`
   * may be the secret from a join token. Does nothing if the node is already running. Errors: tooBusy (too many nodes),
   * notFound, invalidArgument (the join secret is malformed or was given for an existing node), unavailable (the
   * cluster is stopping).
   */
  start(name: string, joinSecret = ""): Promise<string> {
    return this.#change(async () => {
      requireJoinSecret(name, joinSecret);
      if (name !== "") this.#assertKnown(name);
      // A process that has ended and will not be restarted is replaced by a new one.
      if (this.#processes.get(name)?.state === "stopped") this.#processes.delete(name);
      if (this.#processes.has(name)) return name;
      if (this.#processes.size >= localNodesMax) {
        throw new HoldfastError(
          "tooBusy",
          `This machine is already running the maximum of ${localNodesMax} nodes. Stop a node before you start another.`,
        );
      }
      const chosen = name === "" ? this.#newName() : name;
      const isAdded = !this.#options.plannedNames.includes(chosen);
      if (joinSecret !== "") await this.#options.saveJoinSecret(chosen, joinSecret);
      // Write the file before starting the node, so that the node is always started again after a restart.
      await this.#options.file.write({
        added: [...new Set([...this.#added, ...(isAdded ? [chosen] : [])])].sort(byNumber),
        stopped: [...this.#stopped].filter((each) => each !== chosen),
      });
      this.#known.add(chosen);
      if (isAdded) this.#added.add(chosen);
      this.#stopped.delete(chosen);
      await this.#run(chosen);
      return chosen;
    });
  }

  /** Stops a node; it stays stopped after a restart. Errors: notFound. */
  stop(name: string): Promise<void> {
    return this.#change(async () => {
      this.#assertKnown(name);
      if (!this.#stopped.has(name)) {
        const stopped = [...this.#stopped, name].sort(byNumber);
        await this.#options.file.write({ added: [...this.#added].sort(byNumber), stopped });
        this.#stopped.add(name);
      }
      const process = this.#processes.get(name);
      this.#processes.delete(name);
      await process?.stop();
    });
  }

  /** Stops all nodes because the cluster is shutting down. Unlike `stop`, this does not prevent their next start. */
  async stopAll(): Promise<void> {
    this.#isEnded = true;
    await this.#lock.run(() => Promise.all([...this.#processes.values()].map((process) => process.stop())));
    this.#processes.clear();
  }

  async #run(name: string): Promise<void> {
    const process = await this.#options.makeProcess(name);
    this.#processes.set(name, process);
    process.start();
  }

  /** Runs one change at a time, so that the file matches the running nodes. */
  #change<T>(work: () => Promise<T>): Promise<T> {
    return this.#lock.run(() => {
      if (this.#isEnded) throw new HoldfastError("unavailable", "This machine is shutting down.");
      return work();
    });
  }

  #assertKnown(name: string): void {
    if (this.#known.has(name)) return;
    throw new HoldfastError("notFound", `There is no node named "${name}" on this machine. Nothing was changed.`);
  }

  #newName(): string {
    const numbers = [...this.#known, ...this.#options.takenNames].map(numberOf);
    return `node-${Math.max(0, ...numbers) + 1}`;
  }
}

function requireJoinSecret(name: string, joinSecret: string): void {
  if (joinSecret === "" || (name === "" && /^([0-9a-f]{32}){1,2}$/.test(joinSecret))) return;
  throw new HoldfastError(
    "invalidArgument",
    "A join token can only be used for a new node, and its secret must have 32 or 64 hex digits. Nothing was changed.",
  );
}

function numberOf(name: string): number {
  return Number(/^node-([0-9]{1,6})$/.exec(name)?.[1] ?? 0);
}

function byNumber(left: string, right: string): number {
  return numberOf(left) - numberOf(right);
}
