import { assert, must } from "@holdfast/base";
import type { SnapshotMeta } from "../../core/log/entries.ts";
import type { LogIndex, PeerId } from "../../core/types.ts";
import type { LogStore } from "../../log-store/log-store.ts";
import type { Applier } from "../applier.ts";
import type { Post } from "../node-input.ts";
import type { ReceivedSnapshot } from "./received-snapshot.ts";

interface Staged {
  readonly snapshot: ReceivedSnapshot;
  readonly resolve: (isInstalled: boolean) => void;
  /** Whether the core has decided to install the snapshot. */
  isTaken: boolean;
}

export interface SnapshotInstallerOptions {
  readonly self: PeerId;
  /** Paused while a snapshot is installed. */
  readonly applier: Pick<Applier, "quiesce">;
  readonly store: Pick<LogStore, "intend">;
  /** Receives the message that informs the core about a complete snapshot, and later `snapshotInstalled`. */
  readonly post: Post;
}

/** Holds a received snapshot until the core has decided whether to install it. */
export class SnapshotInstaller {
  readonly #options: SnapshotInstallerOptions;
  #staged: Staged | undefined;

  constructor(options: SnapshotInstallerOptions) {
    this.#options = options;
  }

  /** Whether a snapshot is waiting for the core's decision. */
  get isWaiting(): boolean {
    return this.#staged?.isTaken === false;
  }

  /** Offers a complete snapshot to the core. Resolves with whether this node now has everything up to its index. */
  offer(snapshot: ReceivedSnapshot): Promise<boolean> {
    assert(this.#staged === undefined, "the receiver hands over one at a time");
    const { self: to, post } = this.#options;
    const { from, term, meta } = snapshot;
    return new Promise((resolve) => {
      this.#staged = { snapshot, resolve, isTaken: false };
      post({ kind: "receive", message: { kind: "snapshotRequest", from, to, term, snapshot: meta } });
    });
  }

  /**
   * Call this after the core has processed all queued inputs. `taken` is the snapshot that the core wants to install,
   * if any. A snapshot that the core did not take is discarded.
   */
  async decided(taken: SnapshotMeta | undefined, commitIndex: LogIndex): Promise<void> {
    const staged = this.#staged;
    if (staged === undefined || staged.isTaken) return;
    if (taken !== undefined) {
      staged.isTaken = true;
      return;
    }
    this.#staged = undefined;
    try {
      await staged.snapshot.installation.discard();
    } finally {
      staged.resolve(commitIndex >= staged.snapshot.meta.index);
    }
  }

  /**
   * Installs the snapshot in the state machine, and then calls `persist` to update the log. The intent to install is
   * recorded in the log first, so that the next start can finish updating the log if the process crashes between the
   * two steps.
   */
  async install(meta: SnapshotMeta, persist: () => Promise<void>): Promise<void> {
    const { snapshot, resolve } = must(this.#staged, "the core only takes what was announced");
    let isInstalled = false;
    try {
      await this.#options.applier.quiesce();
      await this.#options.store.intend(meta);
      await snapshot.installation.install(meta.index);
      await persist();
      isInstalled = true;
      this.#options.post({ kind: "snapshotInstalled", snapshot });
    } finally {
      this.#staged = undefined;
      resolve(isInstalled);
    }
  }

  /** Discards a snapshot that still waits for the core's decision. Call this when the node stops. */
  async stop(): Promise<void> {
    const staged = this.#staged;
    if (staged === undefined || staged.isTaken) return;
    this.#staged = undefined;
    staged.resolve(false);
    await staged.snapshot.installation.discard();
  }
}
