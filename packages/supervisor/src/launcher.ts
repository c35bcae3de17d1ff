import { inspect } from "node:util";
import type { EnvironmentSettings } from "@holdfast/runtime/node";

/** The exit code after an uncaught error. `tools/launch.mjs` treats every code above 2 as a crash. */
const exitCrashed = 70;

/** Makes this process exit when an error is not caught. The exit code distinguishes a crash from a refusal to start. */
export function crashOnUncaught(report: (line: string) => void): void {
  process.on("uncaughtException", (error) => {
    report(`Holdfast crashed. All stored data is safe. ${inspect(error)}`);
    process.exit(exitCrashed);
  });
}

/**
 * Asks the launcher to restart this process after any future crash. Without a launcher, as in a container, this does
 * nothing and the container's restart policy applies.
 */
export function requestRestarts(environment: EnvironmentSettings): void {
  if (environment["HOLDFAST_LAUNCHER_PID"] === String(process.ppid)) process.kill(process.ppid, "SIGUSR2");
}

/**
 * Returns how the previous run ended, such as "signal SIGKILL", or undefined if this process was not restarted by the
 * launcher.
 */
export function restartReasonOf(environment: EnvironmentSettings): string | undefined {
  return environment["HOLDFAST_RESTART_REASON"];
}
