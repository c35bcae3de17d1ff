import type { DescMethod } from "@bufbuild/protobuf";

/** How a call travels to another process (docs/internals/adr/0051-hot-calls-share-a-stream.md). */
export interface Route {
  /** Our own gRPC on `node:http2`, the same on a connection for file data, or `@grpc/grpc-js`. */
  readonly connection: "lean" | "leanBulk" | "grpcJs";
  /** Whether it travels as messages on the connection's shared stream, instead of on a stream of its own. */
  readonly isMultiplexed: boolean;
}

const hot: Route = { connection: "lean", isMultiplexed: true };
const steady: Route = { connection: "lean", isMultiplexed: false };
const bulk: Route = { connection: "leanBulk", isMultiplexed: false };
const rare: Route = { connection: "grpcJs", isMultiplexed: false };

/** By method or by service. What is not listed is rare. */
const routes: Readonly<Record<string, Route>> = {
  "holdfast.master.v1.CommandService": hot,
  "holdfast.master.v1.QueryService": hot,
  "holdfast.chunk.v1.ChunkControlService": hot,
  "holdfast.chunk.v1.ChunkFileService": hot,
  "holdfast.chunk.v1.ChunkDataService": bulk,
  "holdfast.raft.v1.RaftService/Exchange": steady,
  "holdfast.master.v1.FleetService": steady,
  "holdfast.master.v1.WatchService": steady,
  // Supervisors call it all the time, but have no certificate for the shared stream.
  "holdfast.machines.v1.MachineService/Report": steady,
};

/** More file data than this would keep the other calls of the shared stream waiting. */
const hotDataBytesMax = 256 * 1024;

/** `dataBytes`: see `CallOptions`. */
export type RouteOf = (dataBytes: number | undefined) => Route;

/** Returns the rule for the calls of a method. */
export function routingOf({ parent, name }: DescMethod): RouteOf {
  const route = routes[`${parent.typeName}/${name}`] ?? routes[parent.typeName] ?? rare;
  return (dataBytes = Infinity) => (route === bulk && dataBytes <= hotDataBytesMax ? hot : route);
}
