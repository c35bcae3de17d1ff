import { core, type PlantedBug } from "./planted-bug.ts";

/** Bugs in adding and removing members, and in handling learners. */
export const membershipBugs: readonly PlantedBug[] = [
  {
    name: "learnerRefusesVote",
    about: "who thinks that it is no voter refuses its vote",
    seenIn: "etcd #10998, Camunda #57386",
    patches: [
      core(
        "election.ts",
        "state.log.isUpToDate(request.last)",
        "state.log.isUpToDate(request.last) && isPromotable(state)",
      ),
    ],
    finder: "random",
    also: "script",
  },
  {
    name: "commitUnknownToVoters",
    about: "nobody can win while only the short logs know that a change is committed",
    seenIn: "etcd #12359",
    patches: [core("election.ts", "commit.index <= log.committed || !log.holds(commit)", "true")],
    finder: "script",
  },
  {
    name: "changeBeforeOwnCommit",
    about: "a new leader changes the membership before it knows the last change",
    seenIn: "raft-dev 2015, braft #182, copycat #23",
    patches: [core("role-change.ts", "state.pendingConfigurationIndex = state.log.lastIndex", "undefined")],
    finder: "random",
    also: "script",
  },
  {
    name: "changesOverlap",
    about: "a second membership change begins before the first is in force",
    seenIn: "raft-dev 2015",
    patches: [core("configuration.ts", "state.pendingConfigurationIndex > state.log.applied", "false")],
    finder: "random",
    also: "script",
  },
  {
    name: "jointForgottenBySnapshot",
    about: "a snapshot forgets that the configuration is joint",
    seenIn: "etcd e515a67",
    patches: [
      core(
        "snapshot.ts",
        "state.membership = meta.membership",
        "state.membership = { ...meta.membership, votersOutgoing: [], learnersNext: [] }",
      ),
    ],
    finder: "random",
    also: "script",
  },
  {
    name: "membershipSurvivesSnapshot",
    about: "the old membership survives the installation of a snapshot",
    seenIn: "openraft #1808",
    patches: [
      core(
        "snapshot.ts",
        "state.membership = meta.membership",
        "state.membership = state.membership.voters.length > 0 ? state.membership : meta.membership",
      ),
    ],
    finder: "random",
    also: "script",
  },
  {
    name: "blankMemberBuilds",
    about: "a member without the founding membership builds on the log's first entries",
    seenIn: "ours, found by a random run",
    patches: [
      core("replication.ts", "state.log.start.index === 0 && founding?.membership.voters.length === 0", "false"),
    ],
    finder: "random",
  },
];
