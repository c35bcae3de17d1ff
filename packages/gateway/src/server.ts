import { createFileBytes, createMasterClient, type OwnMachine } from "@holdfast/client";
import type { Network } from "@holdfast/rpc";
import { createLocalNodes, type Supervisor } from "./admin/local-nodes.ts";
import { assembleGateway, type Gateway, type GatewayDeps } from "./build-gateway.ts";
import type { GatewayConfig } from "./gateway-config.ts";

export interface GatewayPorts extends Omit<GatewayDeps, "masters" | "bytes" | "addresses" | "localNodes"> {
  readonly network: Network;
  /** Undefined if the gateway was not started by `npm start`. */
  readonly supervisor?: Supervisor;
  /** Undefined = the masters stay those of the configuration, and no other gateways are known. */
  readonly addresses?: GatewayDeps["addresses"];
  /** Undefined = the replicas of nodes on this machine come over the network, too. */
  readonly machine?: OwnMachine;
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
  return assembleGateway(config, { ...ports, addresses, masters, bytes, localNodes });
}
