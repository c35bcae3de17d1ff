import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  ListNodesRequestSchema,
  LocalNodesService,
  StartNodeRequestSchema,
  StopNodeRequestSchema,
} from "@holdfast/proto/supervisor/v1/supervisor";
import type { Network, ServiceClient } from "@holdfast/rpc";
import type { Caller } from "../fs/caller.ts";
import type { RequestScope } from "../fs/ports.ts";
import { requireAdmin } from "./require-admin.ts";

/** A chunkserver that `npm start` runs on this machine. */
export interface LocalNode {
  readonly name: string;
  /** "running", "stopped" or "restarting". */
  readonly state: string;
  /**
   * The node's id in the cluster, or 0 if the node has not joined. The cluster may know the node under a different
   * name.
   */
  readonly nodeId: number;
}

export interface LocalNodeStart {
  /** The name of a stopped node, or empty to start a new one. */
  readonly name: string;
  /** The secret of a new node's join token. If it is empty, the node uses this machine's join secret. */
  readonly joinSecret: string;
}

/** Lets administrators start and stop the chunkservers that `npm start` runs. Other users get `denied`. */
export interface LocalNodes {
  /** Lists the nodes. Returns undefined if the cluster was not started by `npm start`. Errors: denied, unavailable. */
  list(caller: Caller, scope: RequestScope): Promise<readonly LocalNode[] | undefined>;
  /**
   * Starts a new node or restarts a stopped node, and returns its name. Errors: denied, precondition, notFound,
   * tooBusy.
   */
  start(caller: Caller, node: LocalNodeStart, scope: RequestScope): Promise<string>;
  /** Stops a node until it is started again. Errors: denied, precondition, notFound. */
  stop(caller: Caller, name: string, scope: RequestScope): Promise<void>;
}

/** The supervisor of `npm start` on this machine. */
export interface Supervisor {
  /** host:port on loopback. */
  readonly address: string;
  /** Reads the supervisor's secret, which changes every time that the supervisor starts. */
  readonly readSecret: () => Promise<string>;
}

export interface LocalNodesDeps {
  readonly network: Pick<Network, "client">;
  readonly supervisor: Supervisor;
}

const timeoutMs = 20_000;

/** Implements `LocalNodes` with the supervisor's service. Without a supervisor, changes are refused. */
export function createLocalNodes(deps: LocalNodesDeps | undefined): LocalNodes {
  const open = async (): Promise<{ client: ServiceClient<typeof LocalNodesService>; secret: string }> => {
    if (deps === undefined) throw noLocalNodes();
    const { network, supervisor } = deps;
    return { client: network.client(LocalNodesService, supervisor.address), secret: await supervisor.readSecret() };
  };
  const optionsOf = ({ requestId, signal }: RequestScope) => ({ requestId, signal, timeoutMs });
  return {
    async list(caller, scope) {
      requireAdmin(caller);
      if (deps === undefined) return undefined;
      const { client, secret } = await open();
      const { nodes } = await client.listNodes(create(ListNodesRequestSchema, { secret }), optionsOf(scope));
      return nodes.map(({ name, state, nodeId }) => ({ name, state, nodeId }));
    },
    async start(caller, node, scope) {
      requireAdmin(caller);
      const { client, secret } = await open();
      return (await client.startNode(create(StartNodeRequestSchema, { secret, ...node }), optionsOf(scope))).name;
    },
    async stop(caller, name, scope) {
      requireAdmin(caller);
      const { client, secret } = await open();
      await client.stopNode(create(StopNodeRequestSchema, { secret, name }), optionsOf(scope));
    },
  };
}

/** Returns the error for a gateway that has no local nodes to control, such as the gateway of a joined machine. */
export function noLocalNodes(): HoldfastError {
  return new HoldfastError(
    "precondition",
    "This gateway cannot start or stop nodes. Nothing was changed. Use the gateway of the machine that created the cluster, or add a node with a join command.",
  );
}
