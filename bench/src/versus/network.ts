/** The three machines on which every store runs, and a way to put distance between them. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdir, readFile } from "node:fs/promises";
import path from "node:path";
import { setDefaultCACertificates } from "node:tls";
import { clearLeftovers, Lan, runCommand } from "@holdfast/tests-harness";

export interface Machine {
  readonly name: string;
  readonly address: string;
  /** If the machine serves TLS, this folder contains its `public.crt` and `private.key`. */
  readonly certificateFolder?: string;
  /** Returns a command that runs `command` on this machine. */
  readonly inside: (command: readonly string[]) => readonly string[];
}

export interface Network {
  readonly machines: readonly Machine[];
  readonly isLoopback: boolean;
  /** Completes the sentence "Three machines ...". */
  readonly description: string;
  /**
   * Delays all packets between the machines until the result is disposed of. The client's packets are not delayed.
   * It is undefined on loopback addresses.
   */
  readonly addDelay?: (roundTripMs: number) => Promise<AsyncDisposable>;
}

const machineNames = ["one", "two", "three"];

/** Uses a network namespace for each machine if that is possible and wanted, and loopback addresses otherwise. */
export async function openNetwork(cleanup: AsyncDisposableStack, isOnLoopback: boolean): Promise<Network> {
  const obstacle = isOnLoopback ? "`--loopback`" : await Lan.missing();
  if (obstacle === undefined) return networkOn(await createLan(cleanup));
  return {
    machines: machineNames.map((name, at) => ({ name, address: `127.0.0.${at + 1}`, inside: (command) => command })),
    isLoopback: true,
    description: `on loopback addresses instead of network namespaces (${obstacle})`,
  };
}

/** Gives the machines a self-signed certificate, and makes this process and the programs that it starts trust it. */
export async function withTls(network: Network, certificateFolder: string): Promise<Network> {
  await mkdir(certificateFolder);
  const certificate = path.join(certificateFolder, "public.crt");
  const request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=bench";
  const names = `subjectAltName=${network.machines.map(({ address }) => `IP:${address}`).join()}`;
  const files = ["-out", certificate, "-keyout", path.join(certificateFolder, "private.key")];
  await runCommand([...request.split(" "), "-addext", names, ...files]);
  setDefaultCACertificates([await readFile(certificate)]);
  process.env["NODE_EXTRA_CA_CERTS"] = certificate;
  const machines = network.machines.map((machine) => ({ ...machine, certificateFolder }));
  return { ...network, machines, description: `${network.description}, with TLS everywhere` };
}

/** Returns the URL of a server on a machine. */
export function originOf({ address, certificateFolder }: Machine, port: number): string {
  return `${certificateFolder === undefined ? "http" : "https"}://${address}:${port}`;
}

/** Creates a network namespace for each machine and for each additional host. It needs root. */
export async function createLan(cleanup: AsyncDisposableStack, otherNames: readonly string[] = []): Promise<Lan> {
  await clearLeftovers();
  return cleanup.adopt(await Lan.create([...machineNames, ...otherNames]), (lan) => lan.destroy());
}

export function networkOn(lan: Lan): Network {
  const machines = machineNames.map((name): Machine => ({
    name,
    address: lan.addressOf(name),
    inside: (command) => lan.inside(name, command),
  }));
  return {
    machines,
    isLoopback: false,
    description: "in network namespaces",
    addDelay: (roundTripMs) => addDelay(machines, roundTripMs),
  };
}

/**
 * Many kernels lack netem, so the machines send their packets through a VXLAN tunnel to this process, which forwards
 * them later. Only the routes change, so open connections continue to work.
 */
async function addDelay(machines: readonly Machine[], roundTripMs: number): Promise<AsyncDisposable> {
  await using cleanup = new AsyncDisposableStack();
  const hubAddress = machines[0]?.address.replace(/\d+$/, "254");
  const hub = cleanup.use(createSocket({ type: "udp4", recvBufferSize: 4 << 20 }));
  await once(hub.bind(0, hubAddress), "listening");
  const { port } = hub.address();
  let isOpen = true;
  cleanup.defer(() => void (isOpen = false));
  // Like an Ethernet hub, it sends each frame to all other machines, which ignore frames that are not meant for them.
  const forward = (frame: Buffer, sender: string): void => {
    for (const { address } of machines) if (isOpen && address !== sender) hub.send(frame, port, address);
  };
  hub.on("message", (frame, { address }) => setTimeout(forward, roundTripMs / 2, frame, address));
  const runIp = ({ inside }: Machine, lines: readonly string[]) =>
    runCommand(inside(["ip", "-batch", "-"]), `${lines.join("\n")}\n`);
  for (const machine of machines) {
    // Virtual interfaces normally skip segmentation and checksums, but packets that leave the kernel need both.
    await runIp(machine, [
      `link add slow up gso_max_segs 1 type vxlan id 1 remote ${hubAddress} dstport ${port} nolearning`,
    ]);
    cleanup.defer(async () => void (await runIp(machine, ["link del slow"])));
    await runCommand(
      machine.inside("iptables -w -t mangle -A POSTROUTING -o slow -j CHECKSUM --checksum-fill".split(" ")),
    );
  }
  for (const machine of machines) {
    const others = machines.filter((other) => other !== machine);
    await runIp(
      machine,
      others.map(({ address }) => `route add ${address}/32 dev slow src ${machine.address}`),
    );
  }
  return cleanup.move();
}
