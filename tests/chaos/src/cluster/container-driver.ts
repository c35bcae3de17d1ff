import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import path from "node:path";
import {
  GenericContainer,
  getContainerRuntimeClient,
  PullPolicy,
  type StartedTestContainer,
  type ContainerRuntimeClient,
} from "testcontainers";
import type { ClusterDriver, Endpoint, ProcessPlan, ProcessSignal } from "./cluster-driver.ts";
import { hasCommand, runCommand } from "./run-command.ts";

const root = path.resolve(import.meta.dirname, "../../../..");
const image = "holdfast:chaos";
/** The folder of the release tree in the image. */
const installation = "/usr/lib/holdfast";

/** Returns the reason why this machine cannot run containers, or undefined if it can. */
export async function containersMissing(): Promise<string | undefined> {
  if (process.platform !== "linux") return "needs Linux";
  if (!(await hasCommand(["docker", "info"]))) return "no container engine answers";
  return undefined;
}

/** A container with a fixed IP address. */
class PlacedContainer extends GenericContainer {
  placeAt(network: string, address: string): this {
    this.createOpts.NetworkingConfig = { EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: address } } } };
    return this;
  }
}

interface PlacedProcess {
  readonly container: StartedTestContainer;
  isPaused: boolean;
}

/** Runs each process in a container with an image of this checkout. No images are downloaded. */
export class ContainerDriver implements ClusterDriver {
  readonly kind = "container";
  readonly cutMissing: string | undefined;
  readonly #client: ContainerRuntimeClient;
  readonly #network: string;
  readonly #subnet: string;
  readonly #names: readonly string[];
  readonly #placed = new Map<string, PlacedProcess>();

  private constructor(options: {
    readonly client: ContainerRuntimeClient;
    readonly network: string;
    readonly subnet: string;
    readonly names: readonly string[];
    readonly cutMissing: string | undefined;
  }) {
    this.#client = options.client;
    this.#network = options.network;
    this.#subnet = options.subnet;
    this.#names = options.names;
    this.cutMissing = options.cutMissing;
  }

  /** Builds the image and creates the network. */
  static async create(names: readonly string[]): Promise<ContainerDriver> {
    // Disable the library's cleanup container, because its image would have to be downloaded.
    process.env["TESTCONTAINERS_RYUK_DISABLED"] = "true";
    await runCommand([path.join(root, "compose/make-image.sh"), image]);
    const client = await getContainerRuntimeClient();
    await removeLeftovers();
    const subnet = `10.${randomInt(100, 250)}.${randomInt(1, 250)}`;
    const network = `hf${process.pid}x${randomInt(100)}`;
    await client.container.dockerode.createNetwork({
      Name: network,
      Driver: "bridge",
      IPAM: { Driver: "default", Config: [{ Subnet: `${subnet}.0/24` }] },
    });
    const canCut =
      process.getuid?.() === 0 && (await hasCommand(["iptables", "-V"])) && (await hasCommand(["nsenter", "-V"]));
    const cutMissing = canCut ? undefined : "needs root, iptables and nsenter";
    return new ContainerDriver({ client, network, subnet, names, cutMissing });
  }

  endpoint(name: string): Endpoint {
    // Container addresses start at .2, because .1 belongs to the host machine.
    const host = `${this.#subnet}.${this.#names.indexOf(name) + 2}`;
    return { host, port: 7000, healthPort: 7001 };
  }

  async launch(plan: ProcessPlan, onExit: (how: string) => void): Promise<void> {
    const known = this.#placed.get(plan.name);
    if (known === undefined) await this.#create(plan);
    else await this.#handle(plan.name).start();
    this.#handle(plan.name)
      .wait()
      .then(
        (ended: { readonly StatusCode: number }) => onExit(`exit code ${ended.StatusCode}`),
        (error: unknown) => onExit(String(error)),
      );
  }

  async signal(name: string, signal: ProcessSignal): Promise<void> {
    const placed = this.#placed.get(name);
    if (placed === undefined) return;
    const handle = this.#handle(name);
    if (signal === "SIGSTOP" && !placed.isPaused) await pause(handle);
    // Unpause the container, because a paused container receives signals only after it has been resumed.
    else if (placed.isPaused && signal !== "SIGUSR2") await handle.unpause();
    placed.isPaused = signal === "SIGSTOP";
    if (signal === "SIGKILL" || signal === "SIGTERM" || signal === "SIGUSR2") await handle.kill({ signal });
  }

  async inNetworkOf(name: string, command: readonly string[]): Promise<void> {
    const { State } = await this.#handle(name).inspect();
    // A stopped container has no network.
    if (State.Pid > 0) await runCommand(["nsenter", "-t", String(State.Pid), "-n", ...command]);
  }

  async logOf(name: string): Promise<string> {
    if (!this.#placed.has(name)) return "";
    const text: unknown = await this.#handle(name).logs({ stdout: true, stderr: true, follow: false });
    return withoutFrames(text as Buffer);
  }

  async close(): Promise<void> {
    for (const name of this.#placed.keys()) await this.#handle(name).remove({ force: true, v: true });
    await this.#client.container.dockerode.getNetwork(this.#network).remove();
  }

  async #create(plan: ProcessPlan): Promise<void> {
    const binds = [
      ...plan.folders.map((folder) => ({ source: folder, target: folder, mode: "rw" as const })),
      // The image contains only the product, so mount the test's own files.
      { source: path.join(root, "tests/chaos"), target: `${installation}/app/tests/chaos`, mode: "ro" as const },
    ];
    const container = await new PlacedContainer(image)
      .placeAt(this.#network, this.endpoint(plan.name).host)
      .withNetworkMode(this.#network)
      .withPullPolicy(PullPolicy.neverPull())
      .withName(`${this.#network}-${plan.name}`)
      // All containers share the log folder, so a restarted container reuses the compiled code.
      .withEnvironment({ ...plan.environment, NODE_COMPILE_CACHE: path.join(path.dirname(plan.logPath), "compiled") })
      .withEnvironment({ NODE_OPTIONS: `--import=${installation}/app/tools/bundles.mjs` })
      // Only root can be sure to have access to the mounted folders.
      .withUser("0")
      .withWorkingDir(`${installation}/app`)
      .withBindMounts(binds)
      .withEntrypoint([`${installation}/lib/node`])
      .withCommand([...plan.command])
      .start();
    this.#placed.set(plan.name, { container, isPaused: false });
  }

  #handle(name: string): ReturnType<ContainerRuntimeClient["container"]["getById"]> {
    const placed = this.#placed.get(name);
    if (placed === undefined) throw new Error(`there is no container for ${name}`);
    return this.#client.container.getById(placed.container.getId());
  }
}

/**
 * Removes the 8-byte header that Docker puts before each frame of output. The header gives the stream and the frame's
 * length.
 */
function withoutFrames(framed: Buffer): string {
  const parts: Buffer[] = [];
  for (let at = 0; at + 8 <= framed.length;) {
    const length = framed.readUInt32BE(at + 4);
    parts.push(framed.subarray(at + 8, at + 8 + length));
    at += 8 + length;
  }
  return Buffer.concat(parts).toString();
}

/** Removes containers and networks of test processes that were killed. Their names contain the process id. */
async function removeLeftovers(): Promise<void> {
  const isLeftover = (name: string): boolean => {
    const owner = /^hf(\d+)x\d+/.exec(name)?.[1];
    return owner !== undefined && !existsSync(`/proc/${owner}`);
  };
  for (const what of ["container", "network"]) {
    const all = what === "container" ? ["--all"] : [];
    const column = what === "container" ? "{{.Names}}" : "{{.Name}}";
    const names = (await runCommand(["docker", what, "ls", ...all, "--format", column])).split("\n").filter(isLeftover);
    for (const name of names)
      await runCommand(["docker", what, "rm", ...(what === "container" ? ["--force", "--volumes"] : []), name]);
  }
}

const pauseAttemptsMax = 10;

/**
 * Pauses a container. With cgroup v1 on a busy machine, runc can give up with "unable to freeze" before all threads have
 * stopped. The container then keeps running, so the attempt is repeated.
 */
async function pause(container: { pause(): Promise<unknown> }): Promise<void> {
  for (let attempt = 1; ; attempt++)
    try {
      await container.pause();
      return;
    } catch (error) {
      if (attempt === pauseAttemptsMax || !String(error).includes("unable to freeze")) throw error;
    }
}
