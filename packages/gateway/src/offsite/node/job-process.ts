import { fork, type ChildProcess } from "node:child_process";
import { fileURLToPath } from "node:url";
import { handledElsewhere, secondMs } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { lowerPriority } from "@holdfast/previews/node";
import { JobKind } from "@holdfast/proto/offsite/v1/model";
import { replacementOptions } from "@holdfast/runtime/node";
import type { ClusterTrust } from "@holdfast/trust";
import { interrupted, type JobOrder, type JobOutcome, type JobStatus } from "../job-order.ts";
import type { GatewayMessage, JobMessage, ProcessSettings } from "./job-messages.ts";

export interface JobProcessOptions {
  readonly settings: ProcessSettings;
  readonly logger: Logger;
  /** Undefined if the cluster does not use TLS. */
  readonly trust: ClusterTrust | undefined;
  /** Returns the current addresses of the masters. */
  readonly masters: () => readonly string[];
}

/** The job gets a tenth of the processor time while users need it. At 19, a busy machine would never finish a backup. */
const niceness = 10;
const accessIntervalMs = 5 * secondMs;
const stopGraceMs = 3 * secondMs;
const stderrLengthMax = 2000;

/** The variables that the process needs. It gets no others, so that it cannot use the machine's own AWS credentials. */
const passedVariables = [
  "NODE_OPTIONS",
  "NODE_COMPILE_CACHE",
  "NODE_EXTRA_CA_CERTS",
  "LD_LIBRARY_PATH",
  ...["HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"].flatMap((name) => [name, name.toLowerCase()]),
];

/**
 * Implements `OffsiteWorker.run` with a child process. The job then cannot delay the gateway's event loop, and all of
 * its memory is returned when it ends.
 */
export async function runInProcess(
  { settings, logger, trust, masters }: JobProcessOptions,
  order: JobOrder,
  onStatus: (status: JobStatus) => void,
  signal: AbortSignal,
): Promise<JobOutcome> {
  if (signal.aborted) return interrupted("The job was stopped before it began.");
  const child = startProcess(order, settings);
  // Sending fails only if the process has ended, which is handled below.
  const send = (message: GatewayMessage): void => void child.send(message, handledElsewhere);
  const access = () => ({ masters: masters(), tls: trust?.current() });
  const ended = Promise.withResolvers<JobOutcome>();
  let stderr = "";
  child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr = (stderr + text).slice(0, stderrLengthMax)));
  child.on("message", (message: JobMessage) => {
    if (message.kind === "status") onStatus(message.status);
    else if (message.kind === "log") logger[message.level](message.event, message.fields);
    else ended.resolve(message.outcome);
  });
  let isOver = false;
  const onDeath = (reason: string): void => {
    if (!isOver) logger.warn("offsite.process_failed", { reason, stderr });
    ended.resolve(interrupted(`The job's process ended unexpectedly (${reason}).`));
  };
  child.on("error", ({ message }) => onDeath(message));
  child.on("close", (code, killedBy) => onDeath(killedBy === null ? `exit code ${code}` : `signal ${killedBy}`));
  let deadline: NodeJS.Timeout | undefined;
  const stop = (): void => {
    send({ kind: "stop" });
    deadline = setTimeout(() => ended.resolve(interrupted("The job was stopped.")), stopGraceMs);
  };
  signal.addEventListener("abort", stop);
  const updates = setInterval(() => send({ kind: "access", access: access() }), accessIntervalMs);
  send({ kind: "start", order, settings, access: access() });
  try {
    return await ended.promise;
  } finally {
    isOver = true;
    clearInterval(updates);
    clearTimeout(deadline);
    signal.removeEventListener("abort", stop);
    // Nobody waits for the exit, because a process that is stuck on a network file system cannot end.
    child.kill("SIGKILL");
    child.unref();
  }
}

function startProcess({ job }: JobOrder, { memoryLimitBytes }: ProcessSettings): ChildProcess {
  const inherited = Object.fromEntries(passedVariables.map((name) => [name, process.env[name]]));
  const { nodeFlags, environment } = replacementOptions(
    { nodeFlags: ["--disable-sigusr1"], environment: inherited },
    memoryLimitBytes,
  );
  const child = fork(fileURLToPath(new URL("main.ts", import.meta.url)), {
    execArgv: [...nodeFlags],
    env: environment,
    serialization: "advanced",
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    // Linux may apply niceness only within a session, so the process needs its own.
    detached: process.platform !== "win32",
  });
  // An administrator is waiting for a connection test, which needs little processor time.
  if (child.pid !== undefined && job.kind !== JobKind.CONNECT) void lowerPriority(child.pid, niceness);
  return child;
}
