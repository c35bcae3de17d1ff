import { Machine } from "@holdfast/tests-harness";

/** The text that a node prints when the leader has accepted it. */
export const connected = "Connected to the leader";

/** Runs `holdfast node start` without waiting for it. */
export function startNode(dataPath: string, ...flags: readonly string[]): Machine {
  const command = [process.execPath, "packages/cli/src/main.ts", "node", "start", "--data", dataPath, ...flags];
  return new Machine({ name: "The node", dataPath, plan: () => ({ command }) }).start();
}
