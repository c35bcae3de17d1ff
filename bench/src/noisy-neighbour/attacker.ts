/**
 * The process of one attacker. It prints an empty line when it has started, reads an `AttackPlan` from standard input,
 * attacks, and prints the outcomes as JSON.
 */
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { type AttackPlan, attacks } from "./attacks.ts";

console.log();
const plan = (await json(process.stdin)) as AttackPlan;
const counts: Record<string, number> = {};
for (const name of plan.attacks) {
  attacks[name](plan, (outcome) => {
    const key = `${name} by the ${plan.attacker}: ${outcome}`;
    counts[key] = (counts[key] ?? 0) + 1;
  });
  // Let this attack establish its connections before the next attack starts.
  await delay(50);
}
await delay(plan.durationMs);
process.stdout.write(JSON.stringify(counts), () => process.exit());
