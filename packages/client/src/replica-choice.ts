import type { ChunkPlace } from "@holdfast/proto/master/v1/master";
import type { Clock } from "@holdfast/runtime";

/** How long a node is asked last after a failed or unanswered read. */
const avoidanceMs = 5000;
/** Weight of the newest measurement in a node's moving averages. */
const averageWeight = 0.2;
const expectedMsAtFirst = 20;

interface NodeLoad {
  activeCount: number;
  /** Duration of whole reads. */
  averageMs: number;
  /** Time to the first byte. It distinguishes a node that hangs from one that has much to send. */
  averageFirstMs: number;
  avoidedUntilMs: number;
}

export interface OngoingRead {
  /** The first bytes have arrived. */
  first(): void;
  /** No data has arrived in time and another replica was asked. The node is asked last until it answers. */
  late(): void;
  /** "givenUp": the reader stopped, which says nothing about the node. */
  end(outcome: "read" | "failed" | "givenUp"): void;
}

/** Orders the replicas of a chunk by the load and speed of their nodes, which it measures with every read. */
export class ReplicaChoice {
  readonly #clock: Clock;
  readonly #loads = new Map<number, NodeLoad>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Sorts the places, best first. Equally good ones keep the order of the masters. */
  order(places: readonly ChunkPlace[]): ChunkPlace[] {
    const nowMs = this.#clock.monotonicMs();
    const cost = ({ nodeId }: ChunkPlace): number => {
      const load = this.#loads.get(nodeId);
      if (load === undefined) return expectedMsAtFirst;
      const penaltyMs = load.avoidedUntilMs > nowMs ? 1_000_000 : 0;
      return penaltyMs + (load.activeCount + 1) * load.averageMs;
    };
    return places
      .map((place) => ({ place, cost: cost(place) }))
      .sort((left, right) => left.cost - right.cost)
      .map(({ place }) => place);
  }

  /** Registers a read from this node. */
  begin(nodeId: number): OngoingRead {
    const load = this.#loadOf(nodeId);
    const beganMs = this.#clock.monotonicMs();
    const elapsedMs = (): number => this.#clock.monotonicMs() - beganMs;
    load.activeCount++;
    return {
      first: () => {
        load.averageFirstMs += averageWeight * (elapsedMs() - load.averageFirstMs);
        load.avoidedUntilMs = 0;
      },
      late: () => void (load.avoidedUntilMs = this.#clock.monotonicMs() + avoidanceMs),
      end: (outcome) => {
        load.activeCount--;
        if (outcome === "failed") load.avoidedUntilMs = this.#clock.monotonicMs() + avoidanceMs;
        if (outcome === "read") load.averageMs += averageWeight * (elapsedMs() - load.averageMs);
      },
    };
  }

  /** How long to wait for the first byte from this node before another replica is asked. */
  lateAfterMs(nodeId: number, limits: { readonly min: number; readonly max: number }): number {
    return Math.min(limits.max, Math.max(limits.min, 4 * this.#loadOf(nodeId).averageFirstMs));
  }

  #loadOf(nodeId: number): NodeLoad {
    let load = this.#loads.get(nodeId);
    if (load === undefined) {
      load = {
        activeCount: 0,
        averageMs: expectedMsAtFirst,
        averageFirstMs: expectedMsAtFirst,
        avoidedUntilMs: 0,
      };
      this.#loads.set(nodeId, load);
    }
    return load;
  }
}
