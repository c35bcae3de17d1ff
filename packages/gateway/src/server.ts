import type { ContactChannel } from "@holdfast/base";
import { createFileBytes, createMasterClient, type OwnMachine } from "@holdfast/client";
import type { Logger, Metrics } from "@holdfast/observability";
import type { Network } from "@holdfast/rpc";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import type { Thumbnails } from "@holdfast/thumbnails";
import { createLocalNodes, type Supervisor } from "./api/admin/local-nodes.ts";
import type { OutboxFile } from "./api/admin/outbox.ts";
import type { SetupLink } from "./auth/first-accounts.ts";
import type { SignInProvider } from "./auth/single-sign-on/single-sign-on.ts";
import type { PasswordHasher } from "./auth/password-hasher.ts";
import { assembleGateway, type Gateway, type GatewayDeps } from "./build-gateway.ts";
import type { GatewayConfig } from "./gateway-config.ts";
import type { MessageTransport } from "./messages/messages.ts";

export interface GatewayPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly network: Network;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly passwordHasher: PasswordHasher;
  readonly setupLink: SetupLink;
  /** How messages reach people. */
  readonly messageTransports?: Partial<Readonly<Record<ContactChannel, MessageTransport>>>;
  /** Undefined = the outbox is only shown to administrators. */
  readonly outboxFile?: OutboxFile;
  /** Undefined = people only sign in here. */
  readonly signInProvider?: SignInProvider;
  /** Undefined if the gateway was not started by `npm start`. */
  readonly supervisor?: Supervisor;
  /** Undefined = the masters stay those of the configuration, and no other gateways are known. */
  readonly addresses?: GatewayDeps["addresses"];
  /** Undefined = the replicas of nodes on this machine come over the network, too. */
  readonly machine?: OwnMachine;
  /** Undefined = no thumbnails. */
  readonly thumbnails?: Thumbnails;
  /** Network for the supervisor: without encryption, because it is on this machine. Default `network`. */
  readonly localNetwork?: Network;
}

/**
 * Creates a gateway, follows the masters, and creates the first accounts once there is a leader. HTTP and Connect are
 * added on top of it; the simulator calls it directly.
 */
export async function buildGateway(config: GatewayConfig, ports: GatewayPorts): Promise<Gateway> {
  const { addresses = () => ({ masters: config.masterAddresses, gateways: [] }) } = ports;
  const masters = createMasterClient({ ...ports, addresses: () => addresses().masters });
  const bytes = createFileBytes({ ...ports, masters, owner: config.name });
  const { network, supervisor } = ports;
  const localNodes = createLocalNodes(supervisor === undefined ? undefined : { network, supervisor });
  return assembleGateway(config, { ...ports, addresses, masters, bytes, localNodes, close: async () => undefined });
}
