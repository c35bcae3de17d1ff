import { globSync } from "node:fs";
import { mkdtemp, readFile } from "node:fs/promises";
import path from "node:path";
import { mebibyte } from "@holdfast/base";
import {
  Cluster,
  clusterBasePort,
  clusterFolderPrefix,
  freePort,
  LocalMachine,
  processDriver,
  readMetric,
  waitFor,
} from "@holdfast/tests-harness";
import type { InspectedCluster } from "../cluster/checked-cluster.ts";
import { chaosUser } from "../cluster/cluster-plan.ts";
import { signInCommandLine, type Holdfast } from "./old-files.ts";

/** Each machine gets its own range of ports, because all of them share 127.0.0.1 for their health ports. */
const portsPerMachine = 12;

/** Three machines with a master, a node and a gateway each. Their roles have names such as "m2/node-1". */
export class ThreeMachines extends Cluster<LocalMachine> implements InspectedCluster {
  readonly shape = { basePath: this.folder, clusterId: "", replication: 3, chunkSizeBytes: mebibyte };

  /** Creates the machines without starting them. */
  static async prepare(): Promise<ThreeMachines> {
    const [folder, port, basePort] = [await mkdtemp(clusterFolderPrefix()), await freePort(), await clusterBasePort()];
    const environment = { DFS_DEFAULT_USER_EMAIL: chaosUser.email, DFS_DEFAULT_USER_PASSWORD: chaosUser.password };
    const s3Port = await freePort();
    const machines = [1, 2, 3].map((number) => {
      const [name, host] = [`m${number}`, `127.0.0.${number + 1}`];
      const flags = [
        `--name=${name}`,
        `--advertise-host=${host}`,
        `--base-port=${basePort + number * portsPerMachine}`,
      ];
      const dataPath = path.join(folder, name);
      return new LocalMachine({ name, host, port, s3Port, flags, environment, dataPath });
    });
    return new ThreeMachines(folder, processDriver, machines);
  }

  /**
   * Creates the cluster with the build in `checkout`, and passes `sharedFlags` to every machine. Returns a command line
   * that is signed in to it.
   */
  async create(checkout: string, sharedFlags: readonly string[] = []): Promise<Holdfast> {
    const first = this.machine(1);
    const flags = ["--masters=1", "--chunkservers=1", `--chunk-size-bytes=${this.shape.chunkSizeBytes}`];
    await first.start({ checkout, flags: [...flags, ...sharedFlags] }).untilReady();
    this.shape.clusterId = JSON.parse(await readFile(this.dataPath("m1/holdfast.json"), "utf8")).clusterId;
    const holdfast = await signInCommandLine(first.origin, this.dataPath("profile"));
    for (const machine of this.machines.slice(1)) {
      const token = / join (\S+)/.exec(String((await holdfast("admin", "machine", "add")).stdout))?.[1];
      await machine.start({ checkout, flags: [`--join=${token}`, "--gateway=yes", ...sharedFlags] }).untilReady();
    }
    const hasThreeVoters = async (): Promise<boolean> => {
      const { masters } = (await holdfast("admin", "status", "--json")).json<{ masters: { role: string }[] }>();
      return masters.filter(({ role }) => ["leader", "follower"].includes(role)).length === 3;
    };
    await waitFor("three masters", hasThreeVoters, 120_000);
    return holdfast;
  }

  ofRole(role: "master" | "node"): readonly string[] {
    return globSync(`m?/${role}-?`, { cwd: this.folder }).sort();
  }

  dataPath(name: string): string {
    return path.join(this.folder, name);
  }

  async metricOf(name: string, metric: string): Promise<number> {
    const { dir, base } = path.parse(name);
    return readMetric(`${await this.machine(dir).healthOrigin(base)}/metrics`, metric);
  }

  async logEnd(name: string, lines: number): Promise<readonly string[]> {
    const { dir, base } = path.parse(name);
    return (await readFile(this.dataPath(`${dir}/run/${base}.log`), "utf8")).trimEnd().split("\n").slice(-lines);
  }
}
