import { formatItems } from "../../../lib/format.ts";
import type { Cluster } from "./cluster.ts";
import type { Tone } from "./headline.ts";

/** A master of the status. The protocol describes its fields. */
export type Master = Cluster["masters"][number];

/** Whether leadership can be handed over to it. */
export function canLead({ role, isLearner }: Pick<Master, "role" | "isLearner">): boolean {
  return role === "follower" && !isLearner;
}

/** Returns the first master outside `exceptIds` that leadership can be transferred to, if there is one. */
export function successorOf(masters: readonly Master[], exceptIds: readonly number[]): Master | undefined {
  return masters.find((master) => canLead(master) && !exceptIds.includes(master.masterId));
}

/** How many more masters may fail before the cluster stops. */
export function quorumOf(masters: readonly Pick<Master, "role" | "isLearner">[]): { tone: Tone; text: string } {
  const voters = masters.filter(({ isLearner }) => !isLearner);
  const answeringCount = voters.filter(({ role }) => role !== "unreachable").length;
  const majorityCount = Math.floor(voters.length / 2) + 1;
  const spareCount = answeringCount - majorityCount;
  if (voters.length === 1)
    return { tone: "warn", text: "It is the only master with a vote: without it the cluster stops." };
  const answering = `${answeringCount} of ${voters.length} masters with a vote answer.`;
  return {
    tone: answeringCount < voters.length || spareCount < 1 ? "warn" : "ok",
    text: `${answering} ${spareCount < 1 ? "If one more fails, the cluster stops." : `${formatItems(spareCount, "master")} can fail.`}`,
  };
}

/** Why the leader was elected. */
export function electionText(
  leader: Pick<Master, "masterId" | "name" | "election">,
  masters: readonly Pick<Master, "masterId" | "name">[],
): string {
  if (leader.election === undefined) return "The reason is unknown.";
  const { cause, previousLeaderId } = leader.election;
  const previous = masters.find(({ masterId }) => masterId === previousLeaderId)?.name ?? `master-${previousLeaderId}`;
  if (cause === "transfer") return `${previousLeaderId === 0 ? "The leader" : previous} handed over.`;
  if (cause === "start") return `${leader.name} had just started, and found no leader.`;
  if (previousLeaderId === leader.masterId)
    return `${leader.name} had lost its majority for a while, and was elected again.`;
  return `${previous} stopped answering.`;
}
