export interface Endpoint {
  /** The IP address at which other hosts reach this host. */
  readonly host: string;
  readonly port: number;
  readonly healthPort: number;
}

/** How to start a process. */
export interface ProcessPlan {
  /** For example "master-1", "node-3" or "gateway-2". */
  readonly name: string;
  /** The command line: Node's flags, the script's path relative to the repository, and the script's arguments. */
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Local folders that the process needs at the same absolute path. */
  readonly folders: readonly string[];
  readonly logPath: string;
  /**
   * A checkout of another Holdfast version to run instead of this checkout. The container driver does not support it.
   */
  readonly buildPath?: string | undefined;
}

export type ProcessSignal = "SIGKILL" | "SIGTERM" | "SIGSTOP" | "SIGCONT" | "SIGUSR2";

/**
 * Runs processes either directly or in containers. Each has its own host: an address and a network with its own
 * firewall rules.
 */
export interface ClusterDriver {
  readonly kind: "process" | "container";
  endpoint(name: string): Endpoint;
  /** The reason why this machine cannot interrupt the network between hosts, or undefined if it can. */
  readonly cutMissing: string | undefined;
  /** Starts a process. `onExit` is called once when it ends for any reason. */
  launch(plan: ProcessPlan, onExit: (how: string) => void): Promise<void>;
  /** Sends a signal to a process. SIGSTOP and SIGCONT affect the process's whole host. */
  signal(name: string, signal: ProcessSignal): Promise<void>;
  /** Runs a local program in the network of a process's host. */
  inNetworkOf(name: string, command: readonly string[]): Promise<void>;
  /** Returns everything that a process has logged, including before its restarts. */
  logOf(name: string): Promise<string>;
  /** Ends all processes and removes networks and containers. */
  close(): Promise<void>;
}
