import type { PeerIdentity, PeerRole } from "./peer-identity.ts";

/** Roles that may call each service. Services that are not listed may not be called at all. */
const callersOf: Readonly<Record<string, readonly PeerRole[] | "anybody">> = {
  "holdfast.raft.v1.RaftService": ["master"],
  "holdfast.rollback.v1.RollbackService": ["master"],
  "holdfast.master.v1.CommandService": ["gateway", "node"],
  "holdfast.master.v1.QueryService": ["gateway", "master"],
  "holdfast.master.v1.WatchService": ["gateway"],
  "holdfast.master.v1.BackupService": ["gateway"],
  "holdfast.master.v1.JobService": ["gateway"],
  "holdfast.master.v1.OffsiteJobService": ["gateway"],
  "holdfast.master.v1.FleetService": ["node"],
  "holdfast.fleet.v1.FleetQueryService": ["gateway", "master"],
  "holdfast.fleet.v1.FleetControlService": ["gateway"],
  "holdfast.history.v1.HistoryService": ["gateway", "master"],
  "holdfast.fsck.v1.FsckService": ["gateway", "supervisor"],
  // A supervisor that restores the cluster from an off-site backup writes its chunks, and lists the files that failed.
  "holdfast.recovery.v1.ClusterRestoreService": ["supervisor"],
  "holdfast.machines.v1.OverviewService": ["gateway"],
  "holdfast.support.v1.SupportService": ["gateway"],
  "holdfast.encryption.v1.EncryptionService": ["gateway"],
  "holdfast.encryption.v1.UnlockRecordService": ["master"],
  "holdfast.chunk.v1.ChunkDataService": ["gateway", "master", "node", "supervisor"],
  "holdfast.chunk.v1.ChunkControlService": ["gateway", "master", "node"],
  "holdfast.chunk.v1.ChunkFileService": ["gateway"],
  "holdfast.chunk.v1.ChunkScrubService": ["gateway"],
  "holdfast.chunk.v1.ChunkRecoveryService": ["master"],
  "holdfast.chunk.v1.ChunkParityService": ["master"],
  "holdfast.supervisor.v1.LocalNodesService": ["gateway"],
  // This entry only allows opening the shared stream. The permission for each call on that stream is checked
  // separately.
  "holdfast.rpc.v1.MultiplexService": ["gateway", "master", "node", "supervisor"],
  // New processes have no certificate yet; the service checks their credentials itself.
  "holdfast.master.v1.JoinService": "anybody",
  // Supervisors authenticate with a secret instead, because a certificate could expire while their machine is offline.
  "holdfast.machines.v1.MachineService": "anybody",
  // A locked machine cannot read any certificate, so it authenticates with its unlock token.
  "holdfast.encryption.v1.UnlockService": "anybody",
};

/** The role that serves each service, unless it is the master. Clients check this role in the server's certificate. */
const serverOf: Readonly<Record<string, PeerRole>> = {
  "holdfast.chunk.v1.ChunkDataService": "node",
  "holdfast.chunk.v1.ChunkControlService": "node",
  "holdfast.chunk.v1.ChunkFileService": "node",
  "holdfast.chunk.v1.ChunkScrubService": "node",
  "holdfast.chunk.v1.ChunkRecoveryService": "node",
  "holdfast.chunk.v1.ChunkParityService": "node",
  "holdfast.supervisor.v1.LocalNodesService": "supervisor",
};

/** The role of the process that serves a service. */
export function roleServing(serviceName: string): PeerRole {
  return serverOf[serviceName] ?? "master";
}

/** Whether a call is possible without a certificate. */
export function isOpenToAnybody(path: string): boolean {
  return callersOf[serviceOf(path)] === "anybody";
}

/**
 * Whether this method's handler also receives calls from peers that `NetworkSecurity` refuses, such as removed nodes.
 * The handler then explains the refusal itself.
 */
export function explainsRefusals(path: string): boolean {
  return serviceOf(path) === "holdfast.master.v1.FleetService";
}

/**
 * Returns the reason why a peer may not call `path` ("/package.Service/Method"), or undefined if the call is allowed.
 */
export function refusalOfCall(path: string, peer: PeerIdentity): string | undefined {
  const roles = callersOf[serviceOf(path)] ?? [];
  if (roles === "anybody" || roles.includes(peer.role)) return undefined;
  const who = roles.length === 0 ? "nobody" : `only ${roles.map((role) => `a ${role}`).join(" or ")}`;
  return `A ${peer.role} may not call ${path.slice(1)}; ${who} may. Nothing was done.`;
}

function serviceOf(path: string): string {
  return path.slice(1, path.lastIndexOf("/"));
}
