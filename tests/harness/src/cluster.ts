import { rm } from "node:fs/promises";
import type { Driver } from "./drivers/driver.ts";
import type { Machine } from "./machine.ts";

/** The part of a `Machine` that does not depend on the options of its start. */
type Member = Pick<Machine, "name" | "state" | "log" | "kill" | "destroy">;

/** Several machines, the network between them, and the folder that contains their data. */
export class Cluster<Each extends Member = Machine> {
  readonly folder: string;
  readonly machines: readonly Each[];
  readonly names: readonly string[];
  readonly #driver: Driver;
  #cuts: readonly { readonly from: string; readonly to: string }[] = [];

  /** The machines must use `driver`. The cluster takes ownership of the folder, the driver and the machines. */
  constructor(folder: string, driver: Driver, machines: readonly Each[]) {
    this.folder = folder;
    this.machines = machines;
    this.names = machines.map(({ name }) => name);
    this.#driver = driver;
  }

  /** Returns a machine by its name or its number, which starts at 1. Throws if there is no such machine. */
  machine(key: string | number): Each {
    const machine = this.machines[typeof key === "number" ? key - 1 : this.names.indexOf(key)];
    if (machine === undefined) throw new Error(`There is no machine ${key}.`);
    return machine;
  }

  /** Returns the output of all machines, with a heading for each. */
  log(): string {
    return this.machines.map((machine) => `--- ${machine.name}\n${machine.log()}`).join("");
  }

  /** Kills all machines at the same time. */
  async killEverything(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.kill()));
  }

  /** Drops all packets from one machine to another until `healNetwork`. Throws if the driver cannot do that. */
  async cut(from: string, to: string): Promise<void> {
    if (this.#cuts.some((cut) => cut.from === from && cut.to === to)) return;
    this.#cuts = [...this.#cuts, { from, to }];
    await this.#drop(from, to);
  }

  async healNetwork(): Promise<void> {
    const receivers = new Set(this.#cuts.map(({ to }) => to));
    this.#cuts = [];
    for (const name of receivers) await this.#changeFirewall(name, ["-F", "INPUT"]);
  }

  /** Applies the current cuts to a machine that has been restarted, if its driver has given it a new network. */
  async restoreCuts(name: string): Promise<void> {
    if (this.#driver.keepsNetwork) return;
    for (const { from, to } of this.#cuts) if (to === name) await this.#drop(from, to);
  }

  /** Kills all machines and removes their network. The folder is deleted too, unless `keepData` is set. */
  async destroy({ keepData = false } = {}): Promise<void> {
    await this.killEverything();
    for (const machine of this.machines) await machine.destroy();
    await this.#driver.destroy();
    if (!keepData) await rm(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #drop(from: string, to: string): Promise<void> {
    return this.#changeFirewall(to, ["-A", "INPUT", "-s", this.#driver.addressOf(from), "-j", "DROP"]);
  }

  async #changeFirewall(name: string, rule: readonly string[]): Promise<void> {
    const hasNetwork = this.#driver.keepsNetwork || this.machine(name).state !== "down";
    if (hasNetwork) await this.#driver.runInNetworkOf(name, ["iptables", "-w", ...rule]);
  }
}
