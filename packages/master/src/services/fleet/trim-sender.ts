import { create } from "@bufbuild/protobuf";
import { HeartbeatResponseSchema, type HeartbeatResponse } from "@holdfast/proto/master/v1/master";
import type { KeyValueStore } from "@holdfast/runtime";
import { trimTable } from "../../domain/cluster/chunks/tables.ts";
import { tableRange } from "../../application/table-range.ts";

/** Maximum number of commands per round. The others follow in later rounds. */
const commandsPerRoundMax = 1000;

export interface TrimSenderOptions {
  readonly nodeId: number;
  /**
   * The current term, which is sent with the commands because nodes refuse outdated leaders. The commands themselves may
   * have been committed in earlier terms.
   */
  readonly term: number;
  readonly store: KeyValueStore;
  /** Returns false when the stream's queue is full. */
  readonly send: (command: HeartbeatResponse) => boolean;
}

/** Sends a node its committed trim commands, and repeats them until they are carried out. */
export class TrimSender {
  readonly #options: TrimSenderOptions;
  #isSending = false;
  /** Number of commands committed since the stream began. */
  #commandCount = 0;
  /** Value of `#commandCount` when a round found no commands. Until it changes, another round is unnecessary. */
  #settledAt = -1;

  constructor(options: TrimSenderOptions) {
    this.#options = options;
  }

  /** Sends all open commands. Does nothing while another call is running. */
  async sendAll(): Promise<void> {
    if (this.#isSending || this.#settledAt === this.#commandCount) return;
    this.#isSending = true;
    const commandCount = this.#commandCount;
    let isEmpty = true;
    try {
      const { store, nodeId } = this.#options;
      for await (const [[, chunkId], row] of tableRange(store, trimTable, {
        prefix: [nodeId],
        limit: commandsPerRoundMax,
      })) {
        isEmpty = false;
        if (!this.#send(chunkId, row.generation)) return;
      }
      if (isEmpty) this.#settledAt = commandCount;
    } finally {
      this.#isSending = false;
    }
  }

  /** Sends a command that was just committed. */
  send(chunkId: number, generation: number): void {
    this.#commandCount += 1;
    this.#send(chunkId, generation);
  }

  #send(chunkId: number, generation: number): boolean {
    const { nodeId, term, send } = this.#options;
    const value = { chunkId: BigInt(chunkId), generation, nodeId, term: BigInt(term) };
    return send(create(HeartbeatResponseSchema, { order: { case: "trim", value } }));
  }
}
