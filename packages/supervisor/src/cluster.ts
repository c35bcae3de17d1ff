import { readdir, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import {
  adviceText,
  describeOneDisk,
  describeOpenKeyFiles,
  HoldfastError,
  ignoringCodes,
  secondMs,
} from "@holdfast/base";
import { closeToOthers } from "@holdfast/runtime/node";
import { claimDataDirectory, type DataDirectory, hasIdentity } from "./data-directory.ts";
import { makeRoomToStart } from "./full-disk.ts";
import { findOpenKeyFiles } from "./key-files.ts";
import { requestRestarts } from "./launcher.ts";
import { keepLogsShort } from "./log-files.ts";
import { gatewayUrls } from "./machine/condition.ts";
import { joinCluster, tokenOf } from "./machine/join.ts";
import { readMachineState } from "./machine/machine-file.ts";
import { resolveSettings, type GivenSettings } from "./machine/resolve-settings.ts";
import { startMachine, type ClusterOptions, type RunningMachine } from "./machine/start-machine.ts";
import { explainNotReady } from "./not-ready.ts";
import { chooseS3Port, requireOwnAddress, requirePort } from "./ports.ts";
import { probeGateway } from "./probe-gateway.ts";
import { repairFiles } from "./protected-files.ts";
import { markRolledBack, refuseLostMasters, restoreBackup } from "./restore.ts";
import { isOurProcess, pidName, refuseRunning } from "./run-lock.ts";
import type { ClusterSettings } from "./settings.ts";

export interface LocalCluster {
  /** URL for users, such as "http://127.0.0.1:8080"; undefined if this machine has no gateway. */
  readonly origin: string | undefined;
  /** URL for S3 clients; undefined if this machine does not serve S3. */
  readonly s3Endpoint: string | undefined;
  /** Resolves when an administrator has removed this machine. */
  readonly removed: Promise<void>;
  /** With `--https private`: the certificate that devices have to trust, in PEM. */
  readonly siteAuthority: string | undefined;
  /** One-time link for creating the first account; undefined if there is an account. */
  setupLink(): Promise<string | undefined>;
  /** One-time link for `--recover-account`; undefined if that account is missing or disabled. */
  recoveryLink(): Promise<string | undefined>;
  /** Stops the roles in reverse order and releases the data directory. */
  stop(): Promise<void>;
}

/** The message for the operator of a machine that was removed. */
export const removedMessage =
  "An administrator removed this machine from the cluster. To add it again, delete its data folder and join with a new token.";

const readyTimeoutMs = 80_000;
/** How long a start waits before it explains why it is not ready, and the minimum time between two explanations. */
const notReadyPauseMs = 15_000;

/**
 * Starts all roles and waits until users can sign in and upload. If it fails, everything is stopped. Errors:
 * `precondition`.
 */
export async function startCluster(asked: GivenSettings, options: ClusterOptions): Promise<LocalCluster> {
  await using cleanup = new AsyncDisposableStack();
  const data = await openData(asked, options);
  cleanup.defer(() => data.release());
  // Request restarts only now, because a restart would skip an unfinished `--restore`.
  if (!data.settings.noRestart && !data.settings.processes) requestRestarts(options.environment);
  cleanup.defer(keepLogsShort(data.runPath));
  const openReason = await closeToOthers(data.path);
  if (openReason !== undefined) options.report(openReason);
  await killLeftovers(data, options.report);
  for (const link of ["setup-url", "recovery-url"]) await rm(path.join(data.runPath, link), { force: true });
  const isFirstStart = (await readMachineState(data.path)) === undefined && data.settings.restore === "";
  const machine = await startMachine(data.settings, data, options, cleanup);
  const openKeyFiles = await findOpenKeyFiles(data.path);
  if (openKeyFiles.length > 0) options.report(`Warning: ${adviceText(describeOpenKeyFiles(openKeyFiles))}`);
  const urls = gatewayUrls(data.settings);
  await waitUntilReady(machine, { origin: urls.own, runPath: data.runPath, ...options });
  const trust = data.settings.https === "private" ? await probeGateway(`${urls.own}/holdfast.crt`) : undefined;
  const { moreData, replication, chunkservers } = data.settings;
  if (isFirstStart && moreData.length === 0)
    options.report(adviceText(describeOneDisk(Math.min(replication, chunkservers))));
  if (machine.roles.gateway !== undefined && data.settings.s3Port !== asked.values.s3Port)
    options.report(
      `S3 is turned off because port ${asked.values.s3Port} is already in use. Choose another port with --s3-port.`,
    );
  const running = cleanup.move();
  return {
    origin: machine.roles.gateway === undefined ? undefined : urls.shown,
    s3Endpoint: machine.roles.gateway === undefined || urls.s3 === "" ? undefined : urls.s3,
    removed: machine.reporter.removed.promise,
    siteAuthority: trust?.isOk === true ? trust.text : undefined,
    setupLink: () => readText(path.join(data.runPath, "setup-url")),
    recoveryLink: () => readText(path.join(data.runPath, "recovery-url")),
    stop: () => running.disposeAsync(),
  };
}

/** Validates the settings and ports, locks the data directory, and then joins or restores a cluster if requested. */
async function openData(
  asked: GivenSettings,
  { callerDirectory, report, signal }: ClusterOptions,
): Promise<DataDirectory & { readonly settings: ClusterSettings }> {
  const dataPath = path.resolve(callerDirectory, asked.values.data);
  await refuseRunning(dataPath);
  if (hasIdentity(dataPath)) await makeRoomToStart(dataPath, report);
  await repairFiles(dataPath, report);
  const settings = await resolveSettings(asked, dataPath);
  const token = tokenOf(settings);
  if (!/^[A-Za-z0-9][\w.-]{0,62}$/.test(settings.name))
    throw new HoldfastError(
      "invalidArgument",
      "--name must consist of up to 63 letters, digits, dots, dashes and underscores.",
    );
  const wantsGateway = token === undefined || asked.given.port !== undefined;
  if ((await readMachineState(dataPath))?.hasGateway ?? wantsGateway) await requirePort(settings.port, settings.host);
  if (settings.httpPort !== 0 || settings.https === "acme")
    await requirePort(settings.httpPort || 80, settings.host, "--http-port");
  const s3Port = await chooseS3Port(settings, asked.given.s3Port !== undefined);
  await requireOwnAddress(settings.advertiseHost);
  const masters = Number(settings.masters);
  const data = await claimDataDirectory(dataPath, { masters, chunkSizeBytes: settings.chunkSizeBytes }, async () => {
    if (token !== undefined) await joinCluster(dataPath, token, { ...asked, values: settings }, signal);
    if (settings.rolledBack) await markRolledBack(dataPath, report);
    if (settings.restore === "") return refuseLostMasters(dataPath);
    const backupPath = path.resolve(callerDirectory, settings.restore);
    const keyFile = settings.restoreKeyFile === "" ? "" : path.resolve(callerDirectory, settings.restoreKeyFile);
    return restoreBackup(dataPath, { backupPath, keyFile, masters, host: settings.advertiseHost, report });
  });
  // Joining stores defaults for this machine, so the settings have to be resolved again.
  const resolved = token === undefined ? settings : await resolveSettings(asked, dataPath);
  return { ...data, settings: { ...resolved, s3Port } };
}

/**
 * Kills the processes left behind by a supervisor that was killed, because they would still use the ports and the data.
 */
async function killLeftovers(data: DataDirectory, report: (line: string) => void): Promise<void> {
  const names = (await readdir(data.runPath)).filter((name) => name.endsWith(".pid") && name !== pidName);
  for (const name of names) {
    const pid = Number(((await readText(path.join(data.runPath, name))) ?? "").trim());
    if (await isOurProcess(pid, data.path)) {
      report(`${path.basename(name, ".pid")} was left over from an earlier run (process ${pid}); stopping it`);
      process.kill(pid, "SIGKILL");
      while (await isOurProcess(pid, data.path)) await delay(20);
    }
    await rm(path.join(data.runPath, name), { force: true });
  }
}

/**
 * Waits until the cluster serves requests, and periodically reports what is missing. A machine that depends on others
 * has no timeout, because they may start much later after a power cut.
 */
async function waitUntilReady(
  { roles, reporter, processes }: RunningMachine,
  { origin, runPath, signal, report }: Pick<ClusterOptions, "signal" | "report"> & Record<"origin" | "runPath", string>,
): Promise<void> {
  const untilMs = performance.now() + readyTimeoutMs;
  let reported = { reason: "", atMs: performance.now() };
  for (;;) {
    if (signal.aborted)
      throw new HoldfastError("cancelled", "Holdfast was stopped before it was ready. Your data is safe.");
    if (roles.refusal !== "") throw new HoldfastError("precondition", roles.refusal);
    const gateway = roles.gateway && { origin, answer: await probeGateway(`${origin}/readyz`) };
    const isServing = gateway === undefined ? reporter.isSettled : gateway.answer?.isOk === true;
    if (isServing && (roles.isAlone || reporter.isSettled)) return;
    const ended = processes()
      .map(({ plan, refusal, deaths }) => ({ name: plan.name, reason: refusal || deaths.last }))
      .filter(({ reason }) => reason !== "");
    const reason = explainNotReady({ runPath, ended, leaderTrouble: reporter.trouble, gateway });
    const isStandalone = roles.isAlone && roles.state.host === "127.0.0.1";
    if (isStandalone && performance.now() > untilMs)
      throw new HoldfastError(
        "unavailable",
        `The cluster was not ready within ${readyTimeoutMs / secondMs} s and was stopped. Your data is safe. ${reason} If data folders were lost, see docs/administration/recover-from-a-failure.md.`,
      );
    if (reason !== reported.reason && performance.now() - reported.atMs > notReadyPauseMs) {
      reported = { reason, atMs: performance.now() };
      report(`Holdfast is not ready yet. ${reason}`);
    }
    if (await Promise.race([reporter.removed.promise.then(() => true), delay(100, false)]))
      throw new HoldfastError("wrongCluster", removedMessage);
  }
}

async function readText(file: string): Promise<string | undefined> {
  return readFile(file, "utf8").catch(ignoringCodes("ENOENT"));
}
