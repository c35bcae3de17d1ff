import { must } from "@holdfast/base";
import type { SimNetwork } from "@holdfast/rpc/sim";
import { leaseKinds, type Fault, type FaultKind, type LeaseKind } from "./fault-plan.ts";
import type { VoprMember } from "./vopr-member.ts";

/** The group at the moment of a fault. */
export interface LeaseTarget {
  readonly leader: VoprMember;
  readonly followers: readonly VoprMember[];
  readonly network: SimNetwork;
  /** Runs `act` later, unless the fault phase has ended by then. */
  readonly after: (delayMs: number, act: () => void) => void;
  /** Whether all members must stay healthy for now, because one member's disk has lost data. */
  readonly isQuiet: () => boolean;
  /** Makes the clients only read for this long. */
  readonly holdWrites: (forMs: number) => void;
  /** Notes that a member stores nothing during the fault. */
  readonly unwell: (member: VoprMember) => void;
}

/** The interval at which a flapping voter is restarted. */
const flapMs = 350;

/** Whether `injectLeaseFault` knows this kind. */
export function isLeaseKind(kind: FaultKind): kind is LeaseKind {
  return leaseKinds.some((known) => known === kind);
}

/** Injects a fault after which another member may lead while the old leader does not know it. */
export function injectLeaseFault(kind: LeaseKind, fault: Fault, target: LeaseTarget): void {
  const { leader, followers, network, after, isQuiet, holdWrites, unwell } = target;
  const block = (source: VoprMember, destination: VoprMember): void => {
    network.block(source.name, destination.name);
    after(fault.forMs, () => network.unblock(source.name, destination.name));
  };
  const chosen = must(followers[Math.floor(fault.luck * followers.length)], "a group has followers");
  switch (kind) {
    case "pauseLeader":
    case "suspendLeader":
      unwell(leader);
      if (kind === "pauseLeader") leader.machine.pause();
      else leader.machine.suspend();
      return after(fault.forMs, () => leader.machine.resume());
    case "unheardTransfer":
      leader.process?.enter(() => void leader.node?.transferLeadership(chosen.id).catch(() => undefined));
      for (const follower of followers) block(follower, leader);
      return undefined;
    // The answers to the last delivered heartbeats are still in transit when the followers elect another leader.
    case "lateAnswers": {
      const delayMs = 250 + fault.luck * 150;
      const delay = (range: readonly [number, number]): void => {
        for (const { name } of followers) network.setQuality(name, leader.name, { delayMs: range });
      };
      // Increase the delay in two steps, because one long gap between answers would make the leader step down.
      delay([delayMs / 2, delayMs / 2]);
      after(300, () => delay([delayMs, delayMs]));
      after(600 + fault.forMs, () => delay([0.05, 0.5]));
      return after(600, () => {
        if (!isQuiet()) for (const follower of followers) block(leader, follower);
      });
    }
    // Half of the followers stop hearing from the leader and campaign. The lease depends on the other followers, which
    // keep restarting. Nothing is written, so that the candidates' logs stay up to date.
    case "flappingVoter":
      holdWrites(fault.forMs);
      return after(100, () => {
        if (isQuiet()) return;
        const half = followers.length / 2;
        for (const follower of followers.slice(0, half)) block(leader, follower);
        for (let atMs = flapMs; atMs < fault.forMs; atMs += flapMs)
          for (const follower of followers.slice(half)) after(atMs, () => restartUnheard(follower, fault, target));
      });
  }
}

/**
 * Restarts a follower. The leader answers the follower's hello, so that the follower may vote. The leader's messages to
 * the follower are then blocked for a while.
 */
function restartUnheard(member: VoprMember, fault: Fault, target: LeaseTarget): void {
  const { leader, network, after, isQuiet } = target;
  if (isQuiet() || member.node === undefined) return;
  member.crash("process", (count) => Math.floor(fault.luck * count));
  member.boot();
  const blockWhenUp = (): void => {
    if (member.isBooting) return after(1, blockWhenUp);
    after(3, () => {
      if (!isQuiet()) network.block(leader.name, member.name);
    });
    after(flapMs / 2, () => network.unblock(leader.name, member.name));
  };
  blockWhenUp();
}
