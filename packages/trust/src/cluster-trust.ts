import type { PeerIdentity } from "@holdfast/rpc";
import type { NetworkSecurity, TlsCredentials } from "@holdfast/rpc/node";

/**
 * Holds this process's certificates and the list of peers that it refuses. Both can change while the process is
 * running.
 */
export class ClusterTrust implements NetworkSecurity {
  readonly clusterId: string;
  readonly #listeners: (() => void)[] = [];
  #credentials: TlsCredentials | undefined;
  #refusals: ReadonlyMap<string, string> = new Map();

  constructor(clusterId: string, credentials?: TlsCredentials) {
    this.clusterId = clusterId;
    this.#credentials = credentials;
  }

  current(): TlsCredentials | undefined {
    return this.#credentials;
  }

  onChanged(listener: () => void): void {
    this.#listeners.push(listener);
  }

  refusalOf({ role, id }: PeerIdentity): string | undefined {
    return role === "node" ? this.#refusals.get(id) : undefined;
  }

  /** Sets the certificates for new connections. */
  use(credentials: TlsCredentials): void {
    this.#credentials = credentials;
    for (const listener of this.#listeners) listener();
  }

  /** Replaces the list of refused nodes. `reasons` maps each node's uuid to the message that it receives. */
  refuse(reasons: ReadonlyMap<string, string>): void {
    this.#refusals = reasons;
  }
}
