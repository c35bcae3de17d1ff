import type { PeerIdentity } from "../peer-identity.ts";

/** Certificates of a process, in PEM. */
export interface TlsCredentials {
  /** Certificate of the cluster's authority; only certificates signed by it are accepted. */
  readonly authority: string;
  /**
   * This process's own certificate and private key. While it is undefined, the process can do nothing except request a
   * certificate.
   */
  readonly own?: { readonly certificate: string; readonly privateKey: string };
}

/** Supplies certificates to the network and decides which peers are refused. */
export interface NetworkSecurity {
  /** The id of this process's cluster. Certificates from other clusters are refused. */
  readonly clusterId: string;
  /**
   * Whether to accept a server's certificate regardless of its dates. A machine that has just booted needs this, because
   * its clock may be wrong. It applies only to calls that use our own HTTP/2 client.
   */
  readonly ignoresDates?: boolean;
  /**
   * Returns the certificates for new connections, or undefined if they are not known yet. The same object is returned
   * until the certificates change.
   */
  current(): TlsCredentials | undefined;
  /** Registers a callback for changed certificates. */
  onChanged(listener: () => void): void;
  /**
   * Returns the reason for refusing a peer that has a valid certificate, such as its removal from the cluster. Returns
   * undefined if the peer is accepted.
   */
  refusalOf(peer: PeerIdentity): string | undefined;
}
