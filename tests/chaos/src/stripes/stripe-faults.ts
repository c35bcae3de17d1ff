import { rm } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { ChaosCluster } from "../cluster/chaos-cluster.ts";
import { damageFile, type FileFault } from "../nemesis/damage-replicas.ts";
import type { EdgeSession } from "../workload/edge-session.ts";
import type { SeededChance } from "../workload/seeded-chance.ts";
import { parityCountOf, setStorageClass, type ParityClass } from "./parity-cluster.ts";
import { StripeWatch, type ChunkFile } from "./stripe-watch.ts";

const damagedFilesMax = 12;

/** The faults that destroy members of stripes, or change the storage class. Each returns its description. */
export class StripeFaults {
  readonly watch: StripeWatch;
  readonly #cluster: ChaosCluster;
  readonly #storageClass: ParityClass;
  readonly #session: EdgeSession;
  readonly #chance: SeededChance;

  constructor(cluster: ChaosCluster, storageClass: ParityClass, session: EdgeSession, chance: SeededChance) {
    this.watch = new StripeWatch(cluster);
    this.#cluster = cluster;
    this.#storageClass = storageClass;
    this.#session = session;
    this.#chance = chance;
  }

  /** Damages several files of a running node, which can be replicas, data chunks or parity chunks. */
  async damageFiles(kind: FileFault, node: string): Promise<string | undefined> {
    const choose = (files: readonly ChunkFile[]) => this.#chance.shuffle(files).slice(0, damagedFilesMax);
    const count = await this.watch.damage(node, choose, (file) => damageFile(kind, file, this.#chance));
    return count === 0 ? undefined : `${count} files of ${node}`;
  }

  /** Kills nodes, and starts them again without half of the chunk files that the class can afford to lose. */
  async loseChunks(nodes: readonly string[]): Promise<string> {
    const choose = (files: readonly ChunkFile[]) => files.filter(() => this.#chance.draw() < 0.5);
    await Promise.all(nodes.map((node) => this.#cluster.kill(node)));
    let count = 0;
    for (const node of nodes) count += await this.watch.damage(node, choose, (file) => rm(file));
    await Promise.all(nodes.map((node) => this.#cluster.startProcess(node)));
    return `${count} files of ${nodes.join(" and ")}`;
  }

  /** Changes to the replicas that survive as many failures, and back again. This dissolves stripes and builds new ones. */
  async changeClass(holdMs: number): Promise<string> {
    const replicas = `replicas-${parityCountOf(this.#storageClass) + 1}`;
    await setStorageClass(this.#session, replicas);
    await delay(holdMs);
    await setStorageClass(this.#session, this.#storageClass);
    return `to ${replicas} and back`;
  }
}
