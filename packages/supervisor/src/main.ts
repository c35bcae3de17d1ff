import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import path from "node:path";
import { HoldfastError, isHoldfastError, isSystemError, repeatedSignalMs } from "@holdfast/base";
import { openLogOutput } from "@holdfast/observability/node";
import {
  type EnvironmentSettings,
  ensureBulkOptions,
  environmentOf,
  flagOf,
  followParent,
  ignoreDebugSignal,
  isShownInTerminal,
  takeSettings,
} from "@holdfast/runtime/node";
import { type LocalCluster, startCluster } from "./cluster.ts";
import { explainFullDisk } from "./full-disk.ts";
import { crashOnUncaught, restartReasonOf } from "./launcher.ts";
import { clusterSettings, startHelp, missingTransports, type ClusterSettings } from "./settings.ts";
import { removedMessage } from "./wait-until-ready.ts";

const root = path.resolve(import.meta.dirname, "../../..");

/** `refused` means that starting again with the same settings and data cannot succeed. */
const exitCodes = { ok: 0, failed: 1, refused: 2 } as const;

// Output errors are ignored, because a full disk must not stop the cluster.
const describeLoss = (lineCount: number): string => `(${lineCount} lines could not be written)\n`;
const output = openLogOutput(1, describeLoss);
const errorOutput = openLogOutput(2, describeLoss);

function report(line: string): void {
  errorOutput.write(`${line}\n`);
}

/** Returns a signal that aborts when the cluster has to stop: at SIGINT or SIGTERM, or when the launcher has ended. */
function watchForStop(environment: EnvironmentSettings): AbortSignal {
  const controller = new AbortController();
  let firstSignalAtMs: number | undefined;
  const onSignal = (): void => {
    const nowMs = performance.now();
    firstSignalAtMs ??= nowMs;
    if (nowMs - firstSignalAtMs > repeatedSignalMs) process.exit(exitCodes.failed);
    controller.abort();
  };
  process.on("SIGINT", onSignal);
  process.on("SIGTERM", onSignal);
  process.on("SIGHUP", isShownInTerminal() ? onSignal : () => undefined);
  followParent(environment, () => {
    report("The process that started Holdfast has exited.");
    controller.abort();
  });
  return controller.signal;
}

function describeRecovery(email: string, link: string | undefined): string {
  if (link === undefined)
    return `There is no account with the e-mail address ${email}, or it is disabled. Nothing was changed.\n`;
  return `Use this link to set a new password for ${email} and turn off two-factor authentication (valid once, for one hour): ${link.trim()}\n`;
}

/** Returns the settings that were set by a flag or an environment variable. */
function givenOf(values: ClusterSettings, environment: EnvironmentSettings): Partial<ClusterSettings> {
  const flags = process.argv.map((word) => word.split("=")[0]);
  const given = Object.entries(clusterSettings.table).filter(
    ([key, spec]) => flags.includes(flagOf(key)) || environment[environmentOf(key, spec)] !== undefined,
  );
  return Object.fromEntries(given.map(([key]) => [key, values[key as keyof ClusterSettings]]));
}

/**
 * Converts the error of a failed start into one for the user. An error from neither Holdfast nor the operating system
 * is a bug, and is rethrown.
 */
function explainFailure(thrown: unknown, dataPath: string): HoldfastError {
  if (isHoldfastError(thrown)) return thrown;
  if (!isSystemError(thrown)) throw thrown;
  const advice = `Your data is safe. Check that this user can read and write everything in ${dataPath}, and that the disk is working.`;
  return explainFullDisk(thrown, dataPath) ?? new HoldfastError("precondition", `${thrown.message}. ${advice}`);
}

/** Prints the links and advice that the administrator needs after startup, followed by the ready line. */
async function announceReady(cluster: LocalCluster, values: ClusterSettings): Promise<void> {
  if (cluster.siteAuthority !== undefined) {
    output.write(
      `To stop browser warnings, install this server's certificate on each device: ${cluster.origin}/trust\n`,
    );
    output.write(
      `Check that its SHA-256 fingerprint is: ${new X509Certificate(cluster.siteAuthority).fingerprint256}\n`,
    );
  }
  const setupLink = await cluster.setupLink();
  if (setupLink !== undefined) output.write(`Create the first account (this link works once): ${setupLink.trim()}\n`);
  const { recoverAccount } = values;
  if (recoverAccount !== "") output.write(describeRecovery(recoverAccount, await cluster.recoveryLink()));
  // The supervisor cannot tell whether a mail server has been saved in the Admin pages, so the message has to be true
  // either way.
  const missing = missingTransports(values);
  if (missing !== "" && cluster.origin !== undefined) {
    report(
      `Unless you have set up ${missing}, messages with codes and links are kept in the outbox (npx holdfast admin outbox). See ${cluster.origin}/help/administration/set-up-email`,
    );
  }
  if (cluster.s3Endpoint !== undefined)
    output.write(`S3 is at ${cluster.s3Endpoint} (create a key: npx holdfast s3-key create NAME)\n`);
  output.write(
    `Holdfast is ready: ${cluster.origin ?? "this machine has joined, and other machines serve the web app."}\n`,
  );
}

/** Runs the cluster until it is stopped. Returns the exit code. */
async function main(): Promise<number> {
  ensureBulkOptions();
  ignoreDebugSignal();
  crashOnUncaught(report);
  const environment = takeSettings();
  const parsed = clusterSettings.parse({ argv: process.argv.slice(2), env: environment });
  if (parsed.kind === "help") {
    output.write(`${startHelp()}\n`);
    return exitCodes.ok;
  }
  if (parsed.kind === "problems") {
    report(
      `Holdfast cannot start because of invalid settings:\n${parsed.problems.map((problem) => `  ${problem}`).join("\n")}`,
    );
    return exitCodes.refused;
  }
  // Recovery flags apply to a single start, and must not be repeated when the launcher restarts after a crash.
  const values = {
    ...parsed.values,
    ...(restartReasonOf(environment) && { restore: "", recoverAccount: "", rolledBack: false }),
  };
  const stopWanted = watchForStop(environment);
  let cluster: LocalCluster;
  const callerDirectory = environment["HOLDFAST_CALLER_DIRECTORY"] ?? process.cwd();
  try {
    const asked = { values, given: givenOf(values, environment) };
    cluster = await startCluster(asked, { root, callerDirectory, environment, report, signal: stopWanted });
  } catch (thrown) {
    const error = explainFailure(thrown, path.resolve(callerDirectory, values.data));
    if (error.kind === "cancelled") return exitCodes.ok;
    report(`Holdfast cannot start. ${error.message}`);
    return error.kind === "wrongCluster" ? exitCodes.refused : exitCodes.failed;
  }
  await announceReady(cluster, values);
  if (!stopWanted.aborted) await Promise.race([once(stopWanted, "abort"), cluster.removed]);
  report("Stopping ...");
  await cluster.stop();
  report(stopWanted.aborted ? "Stopped. All data is safe on disk." : removedMessage);
  return stopWanted.aborted ? exitCodes.ok : exitCodes.refused;
}

process.exit(await main());
