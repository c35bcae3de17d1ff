import type { EdgeClient } from "@holdfast/tests-harness";
import type { Person } from "./person.ts";
import type { Rewind } from "./rewinding-cluster.ts";

/**
 * Syncs a computer for the first time after a rewind, and returns the violations. If the client is paused, the person
 * first only signs in again, which must not end the pause, and then reconnects as the error message says. A client that
 * is paused must keep all its files throughout.
 */
export async function reconnectAfterRewind(person: Person, session: EdgeClient, rewind: Rewind): Promise<string[]> {
  const violations: string[] = [];
  const mayHaveLostChanges = rewind !== "start from a current copy";
  const before = await person.tree();
  const isPaused = async () => (await person.folder.attempt()).output.includes("Sync is paused");
  if (await isPaused()) {
    if (mayHaveLostChanges) {
      await person.folder.signInAgain(session);
      for (const run of ["first", "second"])
        if (!(await isPaused())) violations.push(`was not paused in its ${run} run with an old journal`);
    }
    await person.folder.reconnect(session);
    if (await isPaused()) violations.push("was still paused after it had reconnected");
  } else if (mayHaveLostChanges) violations.push("was not paused");
  else return [];
  const kept = new Set((await person.tree()).values());
  for (const [path, content] of before) if (!kept.has(content)) violations.push(`lost "${path}"`);
  return violations.map((violation) => `after the ${rewind}, ${person.name} ${violation}`);
}
