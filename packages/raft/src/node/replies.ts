import { HoldfastError } from "@holdfast/base";
import type { Reply } from "../core/output.ts";
import type { LogIndex, PeerId } from "../core/types.ts";

type AddressOf = (peer: PeerId) => string | undefined;

/** Returns the index at which a read may be served, or throws one of the errors listed at `RaftNode.readIndex`. */
export function readIndexOf(reply: Reply, addressOf: AddressOf): LogIndex {
  if (reply.kind === "readable") return reply.index;
  if (reply.kind === "notLeader") throw notLeader(reply.leader, addressOf);
  if (reply.kind === "overloaded")
    throw new HoldfastError("tooBusy", "This master has too many pending reads. Try again in a moment.");
  throw new HoldfastError("unavailable", "The leader changed before the read was confirmed. Try again.");
}

/** The index at which a membership change took effect. Errors: see `RaftNode.changeMembership`. */
export function changeIndexOf(reply: Reply, addressOf: AddressOf): LogIndex {
  if (reply.kind === "committed") return reply.id.index;
  if (reply.kind === "notLeader") throw notLeader(reply.leader, addressOf);
  if (reply.kind === "refused")
    throw new HoldfastError("precondition", `the membership was not changed: ${reply.reason}`);
  if (reply.kind === "overloaded")
    throw new HoldfastError(
      "tooBusy",
      "the membership was not changed: the leader is overloaded. Try again in a moment.",
    );
  throw new HoldfastError(
    "unavailable",
    "The leader changed, so the membership change may or may not take effect. Check the list of masters.",
  );
}

/** Throws unless another member leads now. Errors: see `RaftNode.transferLeadership`. */
export function mustBeTransferred(reply: Reply, target: PeerId, addressOf: AddressOf): void {
  if (reply.kind === "transferred") return;
  if (reply.kind === "notLeader") throw notLeader(reply.leader, addressOf);
  if (reply.kind === "refused")
    throw new HoldfastError("precondition", `Leadership was not transferred: ${reply.reason}`);
  throw new HoldfastError(
    "unavailable",
    `Master ${target} did not take over in time. Check which master is now the leader.`,
  );
}

/** Creates the error that a member returns if it is not the leader. It includes the leader's address, if known. */
export function notLeader(leader: PeerId | undefined, addressOf: AddressOf): HoldfastError {
  const leaderAddress = leader === undefined ? undefined : addressOf(leader);
  if (leaderAddress === undefined)
    return new HoldfastError(
      "notLeader",
      "This master is not the leader and does not know which master is. Try again in a moment.",
    );
  return new HoldfastError("notLeader", `This master is not the leader. The leader is at ${leaderAddress}.`, {
    leaderAddress,
  });
}
