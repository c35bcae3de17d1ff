import type { TestProject } from "vitest/node";
import { startLocalCluster, type LocalMachine } from "./local-machine.ts";

export type SharedClusterAddresses = Pick<LocalMachine, "origin" | "port" | "s3Endpoint" | "dataPath">;

declare module "vitest" {
  interface ProvidedContext {
    sharedCluster: SharedClusterAddresses;
  }
}

/**
 * Starts the default cluster of `npm start`, which has three masters and four nodes. Vitest calls this function before
 * the first process test, and calls its result after the last one.
 */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const machine = await startLocalCluster();
  const { origin, port, s3Endpoint, dataPath } = machine;
  project.provide("sharedCluster", { origin, port, s3Endpoint, dataPath });
  return async () => {
    const code = await machine.stop();
    await machine.destroy();
    if (code === 0) return;
    console.error(`The shared cluster exited with code ${code}. Its output was:\n${machine.log()}`);
    process.exitCode = 1;
  };
}
