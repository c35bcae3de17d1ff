/** Decides what the answers of the seeds mean for a machine that is waiting, and for `holdfast init`. */
import { joinAddress, listWords, ok, refused, splitAddress, type Result } from "@holdfast/base";
import type { SeedResponse } from "@holdfast/proto/seeds/v1/seeds";

const seedPortDefault = 7300;
/** The ports after a seed's port are used by its machine's roles, so some must be left. */
const seedPortMax = 64_999;

/** The outcome of asking one seed. `seed` is the host:port that was asked. */
export type SeedAnswer = { readonly seed: string } & (
  | { readonly kind: "answered"; readonly response: SeedResponse }
  | { readonly kind: "wrongSecret" }
  | { readonly kind: "silent"; readonly reason: string }
);

type Answered = Extract<SeedAnswer, { readonly kind: "answered" }>;

/** Converts HOST[:PORT] entries to host:port, without duplicates and in alphabetical order. */
export function parseSeeds(entries: readonly string[]): Result<readonly string[], string> {
  const seeds = new Set<string>();
  for (const entry of entries) {
    const [, name, bracketed, port = seedPortDefault] =
      /^(?:([a-z0-9][a-z0-9.-]{0,252})|\[([0-9a-f:.]{2,45})\])(?::(\d{1,5}))?$/.exec(entry.toLowerCase()) ?? [];
    const host = name ?? bracketed;
    if (host === undefined || Number(port) < 1 || Number(port) > seedPortMax)
      return refused(
        `"${entry}" is not valid for --seeds. Use HOST or HOST:PORT with a port up to ${seedPortMax}, such as 10.0.0.1, attic.example.org:7300 or [fd00::1].`,
      );
    seeds.add(joinAddress(host, Number(port)));
  }
  return ok([...seeds].sort());
}

/** Returns the answers of the seeds that are members of a cluster. */
export function membersIn(answers: readonly SeedAnswer[]): readonly Answered[] {
  return answeredIn(answers).filter(({ response }) => response.clusterId !== "");
}

function answeredIn(answers: readonly SeedAnswer[]): readonly Answered[] {
  return answers.filter((answer) => answer.kind === "answered");
}

/** Whether a cluster may be created. `unknown` can resolve itself, whereas `misconfigured` and `wrongSecret` cannot. */
export type Founding =
  | { readonly kind: "allowed"; readonly founder: string }
  | { readonly kind: "exists"; readonly seed: string }
  | { readonly kind: "unknown" | "misconfigured" | "wrongSecret"; readonly reason: string };

/**
 * Decides whether a cluster may be created, from the answers of all seeds in alphabetical order. Every seed must confirm
 * that it has no cluster and that it has the same list of seeds. Only the first seed may then create the cluster, so
 * simultaneous attempts all end up at the same machine.
 */
export function judgeFounding(answers: readonly SeedAnswer[]): Founding {
  const [member] = membersIn(answers);
  if (member !== undefined) return { kind: "exists", seed: member.seed };
  if (answers.some(({ kind }) => kind === "wrongSecret"))
    return { kind: "wrongSecret", reason: describeFailures(answers) };
  const seeds = answers.map(({ seed }) => seed).join(",");
  for (const { seed, response } of answeredIn(answers)) {
    if (response.seeds.join(",") !== seeds) {
      const reason = `${seed} has the seeds ${response.seeds.join(",")} instead of ${seeds}. Use the same --seeds everywhere.`;
      return { kind: "misconfigured", reason };
    }
    // The connection proves only that the other side knows the secret. It could have been redirected to another seed.
    if (response.seed !== seed) {
      const reason = `The machine that answers at ${seed} ${response.seed === "" ? "is not one of the seeds" : `is the seed ${response.seed}`}. Check the DNS entries and that machine's --advertise-host.`;
      return { kind: "unknown", reason };
    }
  }
  const [founder] = answers;
  if (founder === undefined || answers.some(({ kind }) => kind === "silent"))
    return { kind: "unknown", reason: `${describeFailures(answers)} A seed that does not answer may have a cluster.` };
  const witness = answeredIn(answers).find(({ response }) => response.hasSeenCluster);
  if (witness === undefined) return { kind: "allowed", founder: founder.seed };
  const reason = `${witness.seed} has just heard from a machine that belongs to an existing cluster.`;
  return { kind: "unknown", reason };
}

/** What a machine without a cluster does next. */
export type Joining =
  | { readonly kind: "ask"; readonly members: readonly string[] }
  | { readonly kind: "wait" | "wrongSecret"; readonly reason: string };

/**
 * Decides whether a waiting machine can ask to join. `ownSeed` is its own entry among the seeds, or an empty string. The
 * machine gives up only if all other seeds reject its secret, so that one misconfigured seed cannot stop the others.
 */
export function judgeJoining(answers: readonly SeedAnswer[], ownSeed: string): Joining {
  const others = answers.filter(({ seed }) => seed !== ownSeed);
  const members = membersIn(others);
  if (new Set(members.map(({ response }) => response.clusterId)).size > 1) {
    const reason = `The seeds ${listWords(members.map(({ seed }) => seed))} do not all belong to the same cluster, so this machine joins none of them. Correct --seeds, or stop the machine that does not belong there.`;
    return { kind: "wait", reason };
  }
  if (members.length > 0) return { kind: "ask", members: members.map(({ seed }) => seed) };
  const failures = describeFailures(others);
  if (others.length > 0 && others.every(({ kind }) => kind === "wrongSecret"))
    return { kind: "wrongSecret", reason: failures };
  const reason =
    failures === ""
      ? 'No seed has a cluster. If this is a new installation, run "holdfast init" once to create the cluster.'
      : `Waiting for the seeds. ${failures}`;
  return { kind: "wait", reason };
}

/**
 * Describes the loss if too few masters still have their data to elect a leader, and otherwise returns undefined. A
 * master counts as lost if a machine without a cluster is waiting on its host.
 */
export function describeLostMajority(
  masterAddresses: readonly string[],
  answers: readonly SeedAnswer[],
): string | undefined {
  const emptyHosts = answeredIn(answers)
    .filter(({ seed, response }) => response.clusterId === "" && response.seed === seed)
    .map(({ seed }) => splitAddress(seed).host);
  const lostHosts = masterAddresses
    .map((address) => splitAddress(address).host)
    .filter((host) => emptyHosts.includes(host));
  if (lostHosts.length === 0 || 2 * lostHosts.length < masterAddresses.length) return undefined;
  return `The cluster has lost the majority of its masters: ${lostHosts.length} of ${masterAddresses.length} have an empty data folder (${listWords([...new Set(lostHosts)])}). It cannot elect a leader, and no new cluster will be created. If a volume is only missing, attach it again.`;
}

/** Returns warnings about seeds whose settings or cluster differ from those of a member. */
export function describeMismatches(clusterId: string, answers: readonly SeedAnswer[]): readonly string[] {
  const foreign = membersIn(answers).filter(({ response }) => response.clusterId !== clusterId);
  return [
    ...foreign.map(({ seed }) => `The seed ${seed} belongs to a different cluster than this machine.`),
    describeFailures(answers.filter(({ kind }) => kind === "wrongSecret")),
  ].filter((sentence) => sentence !== "");
}

/** Explains in sentences why seeds did not answer. Returns an empty string if all of them did. */
export function describeFailures(answers: readonly SeedAnswer[]): string {
  const sentences = answers.flatMap((answer) =>
    answer.kind === "silent" ? [`${answer.seed} does not answer (${answer.reason}).`] : [],
  );
  const rejecting = answers.filter(({ kind }) => kind === "wrongSecret").map(({ seed }) => seed);
  if (rejecting.length > 0)
    sentences.push(
      `The secret in --join-secret-file was rejected by ${listWords(rejecting)}. All machines need the same secret.`,
    );
  return sentences.join(" ");
}
