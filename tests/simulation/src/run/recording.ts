export interface MachineState {
  readonly phase: "up" | "starting" | "paused" | "down";
  /** The machine's Raft role. It is empty if the machine is not a master. */
  readonly role: "leader" | "follower" | "";
  readonly term: number;
}

/** A change of a replica, or the start of a node. */
export type ReplicaChange = "placed" | "confirmed" | "lost" | "trimOrdered" | "trimmed" | "damaged" | "joined";

/** A recorded run for the viewer. Times are ms of virtual time. */
export interface Recording {
  readonly endMs: number;
  readonly machines: readonly string[];
  readonly events: readonly {
    readonly atMs: number;
    readonly kind: "log" | "step" | "fault" | "machine" | "violation" | "phase";
    /** Empty if it concerns all machines. */
    readonly machine: string;
    readonly text: string;
  }[];
  readonly faults: readonly {
    readonly what: string;
    readonly kind: string;
    readonly machines: readonly string[];
    readonly fromMs: number;
    readonly toMs: number | undefined;
  }[];
  readonly states: readonly { readonly atMs: number; readonly machine: string; readonly state: MachineState }[];
  /** Name of a machine, or "#7" for node 7. */
  readonly replicas: readonly {
    readonly atMs: number;
    readonly chunkId: number;
    readonly machine: string;
    readonly change: ReplicaChange;
  }[];
  readonly steps: readonly {
    readonly who: string;
    readonly what: string;
    readonly fromMs: number;
    readonly toMs: number | undefined;
    readonly outcome: string;
  }[];
}
