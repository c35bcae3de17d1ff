import path from "node:path";

/** The root of this checkout. */
export const repository = path.resolve(import.meta.dirname, "../../../..");

/** Describes how to start a machine's program. */
export interface Program {
  /** The executable and its arguments. In a container, `process.execPath` stands for the image's Node.js. */
  readonly command: readonly string[];
  /** Changes to the environment that the program inherits. An undefined value removes a variable. */
  readonly environment?: Readonly<NodeJS.ProcessEnv>;
  /** The working folder. The default is the root of the checkout. Containers do not support it. */
  readonly folder?: string | undefined;
  /** Local folders that a container needs at the same absolute path. */
  readonly mounts?: readonly string[];
  /** Starts a new process group, which does not receive the terminal's Ctrl+C. */
  readonly isDetached?: boolean;
}

/** One run of a program. */
export interface Launch {
  /** The process id, or undefined for a container. */
  readonly pid: number | undefined;
  /** Resolves when the program runs, or when it has failed to start. */
  readonly started: Promise<unknown>;
  /**
   * Resolves with the exit code as a shell reports it: 128 plus the number of a fatal signal, or `notStartedCode` if the
   * program could not be started. In that case, the log contains the reason.
   */
  readonly exited: Promise<number>;
  signal(signal: NodeJS.Signals): Promise<void>;
}

export const notStartedCode = 127;

/** Runs the programs of named machines as plain processes, in network namespaces or in containers. */
export interface Driver {
  /** The reason why the network between the machines cannot be cut, or undefined if it can. */
  readonly cutMissing: string | undefined;
  /** Whether a machine's network and firewall rules still exist after its program has exited. */
  readonly keepsNetwork: boolean;
  /** Returns the IP address at which the test and the other machines reach a machine. */
  addressOf(name: string): string;
  /** Starts a program, and appends its standard output and standard error to the file `logPath`. */
  launch(name: string, program: Program, logPath: string): Launch;
  /** Runs a local program in a machine's network. Throws if it fails, or if the machine has no network of its own. */
  runInNetworkOf(name: string, command: readonly string[]): Promise<void>;
  /** Removes the driver's networks and containers. */
  destroy(): Promise<void>;
}
