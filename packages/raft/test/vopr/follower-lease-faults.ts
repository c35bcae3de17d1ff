import { must } from "@holdfast/base";
import type { Term } from "../../src/core/types.ts";
import { followerLeaseKinds, type Fault, type FaultKind, type FollowerLeaseKind } from "./fault-plan.ts";
import type { LeaseTarget } from "./lease-faults.ts";
import type { VoprMember } from "./vopr-member.ts";

/** Whether `injectFollowerLeaseFault` knows this kind. */
export function isFollowerLeaseKind(kind: FaultKind): kind is FollowerLeaseKind {
  return followerLeaseKinds.some((known) => known === kind);
}

/** Injects a fault after which the group may commit entries while a follower still believes in its lease. */
export function injectFollowerLeaseFault(kind: FollowerLeaseKind, fault: Fault, target: LeaseTarget): void {
  const { leader, followers, network, after, isQuiet, holdWrites, unwell } = target;
  const holder = must(followers[Math.floor(fault.luck * followers.length)], "a group has followers");
  const others = followers.filter((follower) => follower !== holder);
  const block = (source: VoprMember, destination: VoprMember, forMs = fault.forMs): void => {
    if (isQuiet()) return;
    network.block(source.name, destination.name);
    after(forMs, () => network.unblock(source.name, destination.name));
  };
  const separate = (side: readonly VoprMember[], rest: readonly VoprMember[]): void => {
    for (const one of side) for (const other of rest) block(one, other);
    for (const one of side) for (const other of rest) block(other, one);
  };
  switch (kind) {
    case "cutOffHolder":
      return separate([holder], [leader, ...others]);
    case "suspendHolder":
      unwell(holder);
      holder.machine.suspend();
      return after(fault.forMs, () => holder.machine.resume());
    // The last grants are still in transit when the leader stops hearing from the holder. Nothing is written until
    // then, so that the holder does not count as slow.
    case "lateGrants": {
      const delayMs = 60 + fault.luck * 100;
      holdWrites(400);
      network.setQuality(leader.name, holder.name, { delayMs: [delayMs, delayMs] });
      after(600 + fault.forMs, () => network.setQuality(leader.name, holder.name, { delayMs: [0.05, 0.5] }));
      after(400, () => block(holder, leader));
      return after(400 + delayMs, () => block(leader, holder));
    }
    case "transferPastHolder":
      holdWrites(50);
      return after(50, () => {
        separate([holder], [leader, ...others]);
        leader.process?.enter(() => void leader.node?.transferLeadership(others[0]?.id).catch(() => undefined));
      });
    // In a group of five, the other three elect a new leader while the old leader still reaches the holder.
    case "leaderStaysWithHolder":
      holdWrites(fault.forMs);
      return after(100, () => separate([leader, holder], others));
    // Another follower stops hearing from the leader and campaigns. The leader then steps down, and could vote for it.
    // Nothing is written, so that the candidate's log stays up to date.
    case "grantorStepsDown": {
      const candidate = must(others[0], "a group has two followers");
      holdWrites(1100);
      after(100, () => block(leader, candidate, 701));
      return after(800, () => {
        // The heartbeats that are still waiting would end the campaign.
        network.breakConnections(leader.name, candidate.name);
        separate([holder], [leader, ...others]);
        const { node, process } = leader;
        process?.enter(() => node?.skipToTerm((node.status().term + 1) as Term));
      });
    }
  }
}
