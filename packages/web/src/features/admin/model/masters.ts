import { formatItems } from "../../../lib/format.ts";
import type { Cluster } from "./cluster.ts";
import type { Tone } from "./headline.ts";

/** A master in the cluster status. See the `Master` message for the fields. */
export type Master = Cluster["masters"][number];

/** Returns whether leadership can be transferred to a master. */
export function canLead({ role, isLearner }: Pick<Master, "role" | "isLearner">): boolean {
  return role === "follower" && !isLearner;
}

/** Returns the first master that can become the leader, ignoring the masters in `exceptIds`. */
export function successorOf(masters: readonly Master[], exceptIds: readonly number[]): Master | undefined {
  return masters.find((master) => canLead(master) && !exceptIds.includes(master.masterId));
}

/** Describes how many more masters can fail before the cluster stops. */
export function quorumOf(masters: readonly Pick<Master, "role" | "isLearner">[]): { tone: Tone; text: string } {
  const voters = masters.filter(({ isLearner }) => !isLearner);
  const answeringCount = voters.filter(({ role }) => role !== "unreachable").length;
  const majorityCount = Math.floor(voters.length / 2) + 1;
  const spareCount = answeringCount - majorityCount;
  if (voters.length === 1)
    return { tone: "warn", text: "It is the only voting master, so the cluster stops if it fails." };
  const answering = `${answeringCount} of ${voters.length} voting masters are online.`;
  return {
    tone: answeringCount < voters.length || spareCount < 1 ? "warn" : "ok",
    text: `${answering} ${spareCount < 1 ? "If one more fails, the cluster stops." : `The cluster can survive the loss of ${formatItems(spareCount, "master")}.`}`,
  };
}

/** Explains why the leader was elected. */
export function electionText(
  leader: Pick<Master, "masterId" | "name" | "election">,
  masters: readonly Pick<Master, "masterId" | "name">[],
): string {
  if (leader.election === undefined) return "The reason is unknown.";
  const { cause, previousLeaderId } = leader.election;
  const previous = masters.find(({ masterId }) => masterId === previousLeaderId)?.name ?? `master-${previousLeaderId}`;
  if (cause === "transfer") return `${previousLeaderId === 0 ? "The leader" : previous} transferred leadership.`;
  if (cause === "start") return `${leader.name} had just started and found no leader.`;
  if (previousLeaderId === leader.masterId)
    return `${leader.name} temporarily lost contact with the majority and was elected again.`;
  return `${previous} stopped responding.`;
}
