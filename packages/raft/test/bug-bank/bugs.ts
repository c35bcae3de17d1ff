import { followerLeaseBugs } from "./follower-lease-bugs.ts";
import { leaseBugs } from "./lease-bugs.ts";
import { membershipBugs } from "./membership-bugs.ts";
import { core, type PlantedBug } from "./planted-bug.ts";
import { restBugs } from "./rest-bugs.ts";

/** All planted bugs. */
export const plantedBugs: readonly PlantedBug[] = [
  {
    name: "commitEarlierTerm",
    about: "entries of earlier terms are committed by counting (figure 3.7)",
    seenIn: "LogCabin #44",
    patches: [core("commit.ts", "log.termAt(reached as LogIndex) !== state.term", "false")],
    finder: "random",
    also: "script",
  },
  {
    name: "quorumUnsorted",
    about: "the commit index is taken from an unsorted list",
    seenIn: "openraft #1802",
    patches: [core("quorum.ts", "(sorted[place - 1] ?? 0) > value", "false")],
    finder: "random",
    also: "explore",
  },
  {
    name: "oldPreVoteIgnored",
    about: "a pre-vote of a lower term gets no answer: long log against high term, forever",
    seenIn: "etcd #8501, canonical #142, redpanda #2071, openraft #1796",
    patches: [core("receive.ts", "refuseOldPreVote(state, message)", "undefined")],
    finder: "script",
  },
  {
    name: "preVoteGrantInOwnTerm",
    about: "a granted pre-vote carries the voter's term",
    seenIn: "etcd d4471b2",
    patches: [
      core(
        "election.ts",
        "{ ...header(state, from), ...answer, term: request.term, isRejected: false }",
        "{ ...header(state, from), ...answer, isRejected: false }",
      ),
    ],
    finder: "random",
  },
  {
    name: "voteTwice",
    about: "a second candidate gets a vote in the same term",
    seenIn: "canonical #386 (two leaders in a term)",
    patches: [core("election.ts", "state.vote === nobody && state.leader === nobody", "state.leader === nobody")],
    finder: "random",
    also: "explore",
  },
  {
    name: "voteNotStored",
    about: "the vote is not on disk, so a crash forgets it",
    seenIn: "liferaft",
    patches: [
      core(
        "persistence.ts",
        "{ term: state.term, vote: state.vote, commit: log.committed }",
        "{ term: state.term, vote: 0, commit: log.committed }",
      ),
    ],
    finder: "random",
    also: "explore",
  },
  {
    name: "leadsBeforeOwnVote",
    about:
      "a leader that others elected sends entries before its own term is on disk, crashes, and wins the term again",
    seenIn: "ours, found by a random run",
    patches: [
      core("election.ts", "state.config.switches.leadBeforeOwnVote || state.votes.has(state.config.id)", "true"),
    ],
    finder: "random",
  },
  {
    name: "longerLogWins",
    about: "logs are compared by length and not by term first",
    seenIn: "liferaft",
    patches: [
      core(
        "log/log-view.ts",
        "last.term > own.term || (last.term === own.term && last.index >= own.index)",
        "last.index >= own.index",
      ),
    ],
    finder: "random",
    also: "script",
  },
  {
    name: "previousUnchecked",
    about: "entries are taken without a look at the one before them",
    seenIn: "liferaft",
    patches: [core("replication.ts", "log.holds(request.previous)", "request.previous.index <= log.lastIndex")],
    finder: "random",
  },
  {
    name: "everyAppendCuts",
    about: "an append that arrives late cuts off what came after it",
    seenIn: "Redis-Raft (Jepsen), many students",
    patches: [
      core(
        "replication.ts",
        "log.findNew(request.entries)",
        "request.previous.index >= log.committed ? request.entries[0] : log.findNew(request.entries)",
      ),
    ],
    finder: "random",
  },
  {
    name: "commitBeyondAppend",
    about: "a follower commits entries that the leader did not vouch for",
    seenIn: "figure 3.1 misread; hashicorp/raft early",
    patches: [core("replication.ts", "Math.min(request.commit, last)", "Math.min(request.commit, log.lastIndex)")],
    finder: "script",
  },
  {
    name: "heartbeatCommitTrusted",
    about: "a heartbeat commits what the follower's log does not share",
    seenIn: "etcd raft (why it caps the commit at match)",
    patches: [core("heartbeat.ts", "commit.term === unknownTerm", "true")],
    finder: "random",
  },
  {
    name: "earlierTermCounts",
    about: "messages of earlier terms count",
    seenIn: "Redis-Raft (Jepsen)",
    patches: [
      core("receive.ts", "onLowerTerm(state, message)", "onLowerTerm(state, message), dispatch(state, message)"),
    ],
    finder: "random",
    also: "script",
  },
  {
    name: "answerBeforeSync",
    about: "votes and acknowledgements leave before the fsync",
    seenIn: "etcd #14140, #14143, PR #8455",
    patches: [
      core(
        "create-raft.ts",
        "outbox.messages",
        "[...outbox.messages, ...(taken?.sendAfter ?? []).map(({ message }) => message)]",
      ),
      core("create-raft.ts", "taken?.sendAfter ?? []", "[]"),
    ],
    finder: "random",
    also: "explore",
  },
  {
    name: "leaderCountsUnsynced",
    about: "a leader counts itself before its own fsync",
    seenIn: "etcd #14370",
    patches: [
      core(
        "own-log.ts",
        "state.log.write(entries)",
        "state.log.write(entries), state.progress.get(state.config.id)?.acknowledge(state.log.lastIndex)",
      ),
    ],
    finder: "random",
    also: "explore",
  },
  {
    name: "overwrittenWriteCounts",
    about: "a finished write counts although its place was overwritten meanwhile (ABA)",
    seenIn: "etcd raft async storage, openraft #1960",
    patches: [
      core("log/log-view.ts", "!this.holds(id)", "false"),
      core("persistence.ts", "request.term === state.term", "true"),
    ],
    finder: "script",
  },
  {
    name: "readBeforeOwnCommit",
    about: "a read is served before the leader committed in its term",
    seenIn: "etcd #12680",
    patches: [core("read-index.ts", "state.log.termAt(state.log.committed) === state.term", "true")],
    finder: "random",
  },
  {
    name: "anyAnswerConfirms",
    about: "an answer to an earlier round confirms a later read",
    seenIn: "etcd #20418",
    patches: [
      core(
        "heartbeat.ts",
        "round > progress.ackedRound && round <= state.reads.round",
        "(progress.ackedRound = state.reads.round) === undefined",
      ),
    ],
    finder: "script",
  },
  ...leaseBugs,
  ...followerLeaseBugs,
  ...restBugs,
  ...membershipBugs,
  {
    name: "applySkipsRest",
    about: "entries that a size limit cut off are never applied",
    seenIn: "etcd 8ecce32",
    patches: [core("apply.ts", "state.log.applying = last.index", "state.log.applying = appliableThrough(state)")],
    finder: "random",
  },
  {
    name: "uncommittedNeverFreed",
    about: "the uncommitted size never shrinks: in the end every proposal is refused",
    seenIn: "etcd a370b6f",
    patches: [
      core(
        "apply.ts",
        "state.uncommittedBytes = Math.max(0, state.uncommittedBytes - batch.payloadBytes)",
        "undefined",
      ),
    ],
    finder: "random",
    also: "script",
  },
  {
    name: "inflightBytesNeverFreed",
    about: "the window of bytes in flight never empties",
    seenIn: "etcd e419ba5",
    patches: [core("inflights.ts", "this.#bytes -= inflight.bytes", "undefined")],
    finder: "random",
  },
  {
    name: "snapshotNeverEnds",
    about: "a follower never leaves the snapshot state",
    seenIn: "etcd #10308, dgraph #2707",
    patches: [
      core("replication.ts", "progress.match + 1 >= state.log.firstIndex", "false"),
      core("snapshot.ts", 'state.role !== "leader" || progress?.state !== "snapshot"', "true"),
    ],
    finder: "random",
  },
  {
    name: "overwrittenIsCommitted",
    about: "an overwritten proposal is told committed",
    seenIn: "Redis-Raft (Jepsen)",
    patches: [core("proposal-outcome.ts", "term === proposal.term", "true")],
    finder: "random",
  },
  {
    name: "proposalsVanish",
    about: "a proposal of a lost leadership is never answered",
    seenIn: "etcd (dropped without an error)",
    patches: [core("proposal-outcome.ts", 'replies.push({ ref: proposal.ref, kind: "unknown" })', "undefined")],
    finder: "random",
  },
  {
    name: "stalledLeaderStays",
    about: "a leader whose disk hangs goes on heartbeating",
    seenIn: "hashicorp #503, CockroachDB #41764",
    patches: [core("tick.ts", "tickLeader(state, isStalled)", "tickLeader(state, false)")],
    finder: "random",
    also: "script",
  },
  {
    name: "lonelyLeaderStays",
    about: "a leader that reaches no majority goes on",
    seenIn: "dissertation §6.2; etcd before check-quorum",
    patches: [core("tick.ts", "!checkQuorum(state)", "!checkQuorum(state) && false")],
    finder: "random",
    also: "script",
  },
  {
    name: "transferNeverEnds",
    about: "a hand-over that fails blocks proposals forever",
    seenIn: "etcd (why transfers time out)",
    patches: [core("tick.ts", 'state.role === "leader" && state.transferee !== nobody', "false")],
    finder: "random",
    also: "script",
  },
  {
    name: "lostEntriesAcknowledged",
    about: "a follower acknowledges entries behind some that its disk lost",
    seenIn: "FAST '18 (LogCabin, ZooKeeper: a damaged log is cut off or crashes)",
    patches: [
      core("replication.ts", "log.missing.length > 0", "log.missing.length > 0 && !log.holds(request.previous)"),
    ],
    finder: "random",
  },
  {
    name: "repairUnverified",
    about: "a leader's entries take the place of lost ones although its log goes on differently",
    seenIn: "nobody: the trap in filling a gap",
    patches: [
      core(
        "log-repair.ts",
        'repairGap(state, gap, entry) === "agrees"',
        'entry.index === gap.to ? fill(state, [...regainedOf(state), entry]) === undefined : repairGap(state, gap, entry) === "agrees"',
      ),
    ],
    finder: "random",
  },
];

/** A bug that every run triggers. If it is not found immediately, the finders are broken. */
export const canary: PlantedBug = {
  name: "canary",
  about: "an invariant that always fails",
  seenIn: "nobody: proves that the bank can see",
  patches: [
    core(
      "invariants.ts",
      'assert(view.commitIndex <= view.lastIndex, "committed entries are in the log")',
      'assert(false, "no canary sings")',
    ),
  ],
  finder: "random",
};
