import { inspect } from "node:util";
import type { EnvironmentSettings } from "@holdfast/runtime/node";

/** The exit code after an uncaught error. `tools/launch.mjs` takes every code above 2 for a crash. */
const exitCrashed = 70;

/** Ends this process at an uncaught error, with an exit code that differs from that of a refused start. */
export function crashOnUncaught(report: (line: string) => void): void {
  process.on("uncaughtException", (error) => {
    report(`Holdfast failed; acknowledged data is safe. ${inspect(error)}`);
    process.exit(exitCrashed);
  });
}

/**
 * Asks the launcher to start this process again whenever it crashes from now on. Does nothing without a launcher: in a
 * container, the engine's restart policy does that.
 */
export function requestRestarts(environment: EnvironmentSettings): void {
  if (environment["HOLDFAST_LAUNCHER_PID"] === String(process.ppid)) process.kill(process.ppid, "SIGUSR2");
}

/** How the previous run ended, such as "signal SIGKILL"; undefined unless the launcher has restarted this process. */
export function restartReasonOf(environment: EnvironmentSettings): string | undefined {
  return environment["HOLDFAST_RESTART_REASON"];
}
