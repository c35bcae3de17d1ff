import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import type { EdgeSession } from "./workload/edge-session.ts";

/** Requests the cluster's status. */
export async function statusOf(session: EdgeSession): Promise<GetClusterStatusResponse | undefined> {
  const answer = await session.ask(({ gateway, signal }) => gateway.admin.getStatus({}, { signal }));
  return answer.status;
}

/** Name of the leading master; undefined if there is none. */
export async function leaderOf(session: EdgeSession): Promise<string | undefined> {
  const status = await statusOf(session);
  return status?.masters.find((master) => master.role === "leader")?.name;
}
