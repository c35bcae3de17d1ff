import { randomInt } from "node:crypto";
import { hasCommand, runCommand } from "../run-command.ts";
import type { Driver, Launch, Program } from "./driver.ts";
import { launchProcess } from "./process-driver.ts";

/**
 * A virtual network for one cluster. Every host is a network namespace that is connected to a bridge, so firewall rules
 * can block a single direction between two hosts.
 */
export class Lan implements Driver {
  readonly cutMissing = undefined;
  readonly keepsNetwork = true;
  readonly #prefix: string;
  readonly #subnet: string;
  readonly #hosts: ReadonlyMap<string, { readonly namespace: string; address: string }>;

  private constructor(prefix: string, subnet: string, names: readonly string[]) {
    this.#prefix = prefix;
    this.#subnet = subnet;
    this.#hosts = new Map(
      names.map((name, index) => [name, { namespace: `${prefix}-${index + 1}`, address: `10.${subnet}.${index + 1}` }]),
    );
  }

  /** Returns the reason why this machine cannot create a virtual network, or undefined if it can. */
  static async missing(): Promise<string | undefined> {
    if (process.getuid?.() !== 0) return "needs root";
    if (!(await hasCommand(["ip", "-V"]))) return "needs iproute2";
    if (!(await hasCommand(["iptables", "-V"]))) return "needs iptables";
    const probe = `hfprobe${process.pid}`;
    if (!(await hasCommand(["ip", "netns", "add", probe]))) return "network namespaces are not allowed here";
    const canFilter = await hasCommand(["ip", "netns", "exec", probe, "iptables", "-w", "-L", "INPUT"]);
    await runCommand(["ip", "netns", "del", probe]);
    return canFilter ? undefined : "iptables does not work in a namespace here";
  }

  static async create(names: readonly string[]): Promise<Lan> {
    const prefix = `hf${process.pid}x${randomInt(100)}`;
    const lan = new Lan(prefix, `${randomInt(100, 250)}.${randomInt(1, 250)}`, names);
    try {
      await lan.#build();
    } catch (error) {
      await lan.destroy();
      throw error;
    }
    return lan;
  }

  addressOf(name: string): string {
    return this.#host(name).address;
  }

  /** Returns a command that runs `command` in the host's network. */
  inside(name: string, command: readonly string[]): readonly string[] {
    return ["ip", "netns", "exec", this.#host(name).namespace, ...command];
  }

  launch(name: string, program: Program, logPath: string): Launch {
    return launchProcess({ ...program, command: this.inside(name, program.command) }, logPath);
  }

  async runInNetworkOf(name: string, command: readonly string[]): Promise<void> {
    await runCommand(this.inside(name, command));
  }

  /** Gives a host another IP address, as a DHCP server might. */
  async changeAddress(name: string): Promise<void> {
    const host = this.#host(name);
    host.address = host.address.replace(/\d+$/, (last) => String(Number(last) + 10));
    await this.runInNetworkOf(name, ["ip", "addr", "flush", "dev", "eth0"]);
    await this.runInNetworkOf(name, ["ip", "addr", "add", `${host.address}/24`, "dev", "eth0"]);
  }

  /** The processes that run on a host. */
  async pidsOn(name: string): Promise<readonly string[]> {
    return (await runCommand(["ip", "netns", "pids", this.#host(name).namespace])).match(/\d+/g) ?? [];
  }

  async destroy(): Promise<void> {
    const namespaces = [...[...this.#hosts.values()].map((host) => host.namespace), this.#prefix];
    // Deleting a namespace also removes its interfaces. Missing ones are ignored.
    for (const namespace of namespaces) await hasCommand(["ip", "netns", "del", namespace]);
  }

  async #build(): Promise<void> {
    const bridge = this.#prefix;
    const outside = `${bridge}o`;
    await runCommand(["ip", "netns", "add", bridge]);
    for (const { namespace } of this.#hosts.values()) await runCommand(["ip", "netns", "add", namespace]);
    const lines = [`link add br0 netns ${bridge} type bridge`, ...cable(outside, undefined, "out", bridge)];
    for (const { namespace } of this.#hosts.values()) lines.push(...cable("eth0", namespace, namespace, bridge));
    lines.push(`addr add 10.${this.#subnet}.254/24 dev ${outside}`, `link set ${outside} up`);
    await runCommand(["ip", "-batch", "-"], `${lines.join("\n")}\n`);
    const ports = ["out", ...[...this.#hosts.values()].map((host) => host.namespace)];
    const inBridge = ports.flatMap((port) => [`link set ${port} master br0`, `link set ${port} up`]);
    await runCommand(["ip", "-n", bridge, "-batch", "-"], `link set br0 up\n${inBridge.join("\n")}\n`);
    for (const { namespace, address } of this.#hosts.values()) {
      const own = [`addr add ${address}/24 dev eth0`, "link set eth0 up", "link set lo up"];
      await runCommand(["ip", "-n", namespace, "-batch", "-"], `${own.join("\n")}\n`);
    }
  }

  #host(name: string): { readonly namespace: string; address: string } {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }
}

/** Connects a host to the bridge. */
function cable(end: string, namespace: string | undefined, port: string, bridge: string): readonly string[] {
  const where = namespace === undefined ? "" : ` netns ${namespace}`;
  return [`link add ${end}${where} type veth peer name ${port} netns ${bridge}`];
}
