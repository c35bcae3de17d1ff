import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { HoldfastError, type InitResult } from "@holdfast/base";
import { askSeed } from "./channel.ts";
import { describeFailures, judgeFounding, membersIn, type SeedAnswer } from "./plan.ts";

const pollMs = 500;

export interface InitOptions {
  /** The host:port of every seed, in alphabetical order. */
  readonly seeds: readonly string[];
  readonly secretFile: string;
  /** How long to wait for all seeds to answer, and then for all of them to join. */
  readonly timeoutMs: number;
  readonly report: (line: string) => void;
}

/**
 * Has the first seed create the cluster, unless a seed already has one. It is safe to interrupt and to run several times
 * at once. Errors: `unavailable` (a seed does not answer), `denied` (wrong secret), `invalidArgument`.
 */
export async function initCluster({ seeds, secretFile, timeoutMs, report }: InitOptions): Promise<InitResult> {
  const askAll = (): Promise<SeedAnswer[]> => Promise.all(seeds.map((seed) => askSeed(seed, secretFile, {})));
  const untilMs = performance.now() + timeoutMs;
  const untilAllJoined = async (): Promise<readonly string[]> => {
    for (;;) {
      const joined = membersIn(await askAll()).map(({ seed }) => seed);
      const missing = seeds.filter((seed) => !joined.includes(seed));
      if (missing.length === 0 || performance.now() > untilMs) return missing;
      await delay(pollMs);
    }
  };
  // The id shows whether this run created the cluster, even if the response to its request was lost.
  const foundingId = randomUUID();
  const resultOf = async (seed: string, answers: readonly SeedAnswer[]): Promise<InitResult> => {
    const isCreated = membersIn(answers).some(({ response }) => response.foundingId === foundingId);
    return { isCreated, seed, missingSeeds: isCreated ? await untilAllJoined() : [] };
  };
  for (let reported = ""; ; await delay(pollMs)) {
    const answers = await askAll();
    const founding = judgeFounding(answers);
    if (founding.kind === "exists") return resultOf(founding.seed, answers);
    if (founding.kind === "misconfigured" || founding.kind === "wrongSecret") {
      const kind = founding.kind === "wrongSecret" ? "denied" : "invalidArgument";
      throw new HoldfastError(kind, `${founding.reason} No cluster was created.`);
    }
    let reason: string;
    if (founding.kind === "allowed") {
      const answer = await askSeed(founding.founder, secretFile, { foundingId });
      if (membersIn([answer]).length > 0) return resultOf(answer.seed, [answer]);
      reason =
        answer.kind === "answered" ? `${answer.seed} reports: ${answer.response.refusal}` : describeFailures([answer]);
    } else reason = founding.reason;
    if (performance.now() > untilMs)
      throw new HoldfastError(
        "unavailable",
        `${reason} Make sure that all seeds are running and can reach each other, and then run this command again.`,
      );
    if (reason !== reported) report(`Waiting. ${reason}`);
    reported = reason;
  }
}
