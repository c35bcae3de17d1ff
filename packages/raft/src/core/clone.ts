import type { RaftState } from "./state.ts";

/** Copies all mutable parts of the state. Entries and messages are immutable and shared. */
export function cloneState(state: RaftState): RaftState {
  const { reads, outbox } = state;
  return {
    ...state,
    log: state.log.clone(),
    membershipHistory: [...state.membershipHistory],
    progress: new Map([...state.progress].map(([id, progress]) => [id, progress.clone()])),
    votes: new Map(state.votes),
    transferRefs: [...state.transferRefs],
    reads: {
      ...reads,
      waiting: [...reads.waiting],
      postponed: [...reads.postponed],
      forwarded: [...reads.forwarded],
    },
    openProposals: [...state.openProposals],
    openPersists: [...state.openPersists],
    openApplies: [...state.openApplies],
    openFetches: [...state.openFetches],
    reported: { ...state.reported },
    outbox: {
      ...outbox,
      messages: [...outbox.messages],
      afterPersist: [...outbox.afterPersist],
      replies: [...outbox.replies],
      fetches: [...outbox.fetches],
      events: [...outbox.events],
      apply: [...outbox.apply],
    },
  };
}
