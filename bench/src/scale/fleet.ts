import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import path from "node:path";
import type { NodeCounts, NodesPlace } from "./node.ts";

/** Commands for the process that simulates the nodes. It replies to each command with its counts. */
export type NodesCommand =
  | { readonly kind: "place"; readonly place: NodesPlace }
  | { readonly kind: "join"; readonly firstId: number; readonly lastId: number }
  | { readonly kind: "run" | "stop"; readonly nodeIds: readonly number[] }
  | { readonly kind: "damage" | "lose"; readonly nodeIds: readonly number[]; readonly replicasMax: number }
  | { readonly kind: "count" };

/** The process with all simulated nodes. */
export class ScaleFleet {
  readonly #child: ChildProcess;
  readonly #ended: Promise<never>;

  constructor() {
    this.#child = fork(path.join(import.meta.dirname, "nodes.ts"), { serialization: "advanced" });
    this.#ended = once(this.#child, "exit").then(() => {
      throw new Error("the process of the simulated nodes ended");
    });
    // Pending commands report the error. If no command is pending, the error can be ignored.
    this.#ended.catch(() => undefined);
  }

  /** Sends a command. Returns what happened since the last one. */
  async tell(order: NodesCommand): Promise<NodeCounts> {
    const answered = once(this.#child, "message");
    this.#child.send(order);
    const [counts] = (await Promise.race([answered, this.#ended])) as [NodeCounts];
    return counts;
  }

  end(): void {
    this.#child.kill("SIGKILL");
  }
}

/** Returns the ids from `first` to `last`, inclusive. */
export function idsBetween(first: number, last: number): readonly number[] {
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
