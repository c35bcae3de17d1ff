import { create } from "@bufbuild/protobuf";
import { skipsTrash, trimTable } from "@holdfast/domain/cluster";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { HeartbeatResponseSchema, type HeartbeatResponse } from "@holdfast/proto/master/v1/nodes";
import { OnDemandWork, untilWoken, type Clock, type KeyValueStore, type Timers } from "@holdfast/runtime";
import { tableRange } from "../../indexes/table-range.ts";

/** The maximum number of commands per round. The remaining commands are sent in later rounds. */
const commandsPerRoundMax = 1000;
/** Commands that were not carried out are sent again at this interval. */
const roundMs = 2000;

export interface TrimSenderOptions {
  readonly nodeId: number;
  /**
   * The current term. It is sent with each command, because nodes refuse commands from outdated leaders. The commands
   * themselves may have been committed in earlier terms.
   */
  readonly term: number;
  readonly store: KeyValueStore;
  readonly timers: Timers;
  readonly clock: Clock;
  /** Called when the commands can't be read. */
  readonly onFailed: (error: unknown) => void;
  /** Returns false when the stream's queue is full. */
  readonly send: (command: HeartbeatResponse) => boolean;
}

/** Sends committed trim commands to a node, and resends them until the node has carried them out. */
export class TrimSender {
  readonly #options: TrimSenderOptions;
  readonly #rounds: OnDemandWork;

  constructor(options: TrimSenderOptions) {
    this.#options = options;
    this.#rounds = new OnDemandWork({ ...options, intervalMs: roundMs }, () => this.#sendAll());
  }

  /** Starts sending the commands that the node has not carried out yet. */
  start(): void {
    this.#rounds.start();
  }

  stop(): void {
    void this.#rounds.stop();
  }

  /** Sends a command that was just committed. `tables` must already contain it. */
  send(tables: TableReader, chunkId: number, generation: number): void {
    this.#rounds.wake();
    this.#send(tables, chunkId, generation);
  }

  /** Sends one round of commands. Returns 0 to schedule another round, or `untilWoken` if no commands are pending. */
  async #sendAll(): Promise<number> {
    const { store, nodeId, onFailed } = this.#options;
    const range = { prefix: [nodeId], limit: commandsPerRoundMax } as const;
    let isEmpty = true;
    try {
      for await (const [[, chunkId], row] of tableRange(store, trimTable, range)) {
        isEmpty = false;
        if (!this.#send(readerOf(store), chunkId, row.generation)) break;
      }
    } catch (error) {
      onFailed(error);
    }
    return isEmpty ? untilWoken : 0;
  }

  #send(tables: TableReader, chunkId: number, generation: number): boolean {
    const { nodeId, term, send } = this.#options;
    const trim = { chunkId: BigInt(chunkId), generation, nodeId, term: BigInt(term) };
    const value = { ...trim, skipsTrash: skipsTrash(tables, nodeId, chunkId) };
    return send(create(HeartbeatResponseSchema, { order: { case: "trim", value } }));
  }
}
