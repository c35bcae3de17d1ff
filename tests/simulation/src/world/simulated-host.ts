import { isHoldfastError } from "@holdfast/base";
import type { Network } from "@holdfast/rpc";
import type { SimNetwork } from "@holdfast/rpc/sim";
import { neverRests, type Rest } from "@holdfast/runtime";
import type { SimMachine, SimProcess, SimWorld } from "@holdfast/runtime/sim";
import { strictLogger } from "./strict-logger.ts";

export interface Running {
  stop(): Promise<void>;
}

export interface HostPorts {
  readonly process: SimProcess;
  readonly network: Network;
  readonly rest?: Rest;
  /** Ends the process like `process.exit`; it restarts later. */
  readonly exit: () => void;
}

export interface HostOptions<R extends Running> {
  readonly name: string;
  readonly machine: SimMachine;
  /** By default, the process never rests. */
  readonly createRest?: (process: SimProcess) => Rest;
  readonly build: (ports: HostPorts) => Promise<R>;
}

const startRetryMs = 500;

/** A machine with a process that restarts automatically, as under the supervisor. */
export class SimulatedHost<R extends Running> {
  readonly name: string;
  readonly machine: SimMachine;
  /** The port of the current process. */
  rest: Rest = neverRests;
  readonly #world: SimWorld;
  readonly #network: SimNetwork;
  readonly #options: HostOptions<R>;
  #process: SimProcess | undefined;
  #running: R | undefined;
  #startCount = 0;
  #isRemoved = false;

  constructor(world: SimWorld, network: SimNetwork, options: HostOptions<R>) {
    this.name = options.name;
    this.machine = options.machine;
    this.#world = world;
    this.#network = network;
    this.#options = options;
  }

  /** Undefined while the process is stopped or starting. */
  get running(): R | undefined {
    return this.#running;
  }

  /** The current process, even if it is still starting. */
  get process(): SimProcess | undefined {
    return this.#process;
  }

  get startCount(): number {
    return this.#startCount;
  }

  /** Starts the process unless it runs. If the start fails, it is repeated. */
  start(): void {
    if (this.#process !== undefined || this.#isRemoved) return;
    const process = this.machine.startProcess();
    this.#process = process;
    this.#startCount++;
    process.onEnd(() => {
      if (this.#process !== process) return;
      this.#process = undefined;
      this.#running = undefined;
    });
    const network = this.#network.forProcess(process, { logger: strictLogger(process) });
    const exit = (): void => this.#exit(process);
    this.rest = this.#options.createRest?.(process) ?? neverRests;
    this.#options.build({ process, network, exit, rest: this.rest }).then(
      (running) => {
        if (process.isAlive) this.#running = running;
      },
      (error: unknown) => this.#failed(process, error),
    );
  }

  #failed(process: SimProcess, error: unknown): void {
    if (!process.isAlive) return;
    // Unexpected errors are bugs and end the run. HoldfastErrors are caused by faults, so the process restarts.
    if (!isHoldfastError(error)) {
      this.#world.scheduler.schedule(0, `bug ${this.name}`, () => {
        throw error;
      });
      return;
    }
    this.#exit(process);
  }

  #exit(process: SimProcess): void {
    if (!process.isAlive) return;
    process.crash();
    this.#world.scheduler.schedule(startRetryMs, `restart ${this.name}`, () => this.start());
  }

  kill(): void {
    this.#process?.crash();
  }

  powerCut(): void {
    this.machine.powerCut();
  }

  /** Stops the machine permanently. */
  remove(): void {
    this.#isRemoved = true;
    this.kill();
  }
}
