import { setTimeout as delay } from "node:timers/promises";
import { minuteMs } from "@holdfast/base";
import { waitFor } from "@holdfast/tests-harness";
import { startMailServer } from "../../../../packages/gateway/src/testing/mail-server.ts";
import { ChaosCluster } from "../cluster/chaos-cluster.ts";
import { chaosUser } from "../cluster/cluster-plan.ts";
import { leaderOf } from "../leader-of.ts";
import { rollingRestart } from "../nemesis/nemesis.ts";
import type { EdgeSession } from "../workload/edge-session.ts";
import { Violations } from "../workload/violations.ts";
import { Workload } from "../workload/workload.ts";
import type { Figure, FigureReport } from "./figure.ts";

interface LastingFault {
  readonly what: string;
  /** Matches the subjects of the alert and of the all-clear. */
  readonly subject: RegExp;
  readonly inject: () => Promise<unknown>;
  /** Runs between the alert and the end of the fault. */
  readonly meanwhile?: () => Promise<void>;
}

const alertMsMax = 3 * minuteMs;
/** An unconfirmed alert is sent again after a minute, so a duplicate would arrive within this time. */
const duplicateMsMax = 1.25 * minuteMs;

/** Waits until the masters have recorded every delivery. A fault before that may cause a duplicate, as documented. */
function waitForConfirmation(session: EdgeSession): Promise<void> {
  return waitFor("the gateway to confirm its alerts", async () => {
    const { jobs } = await session.ask(({ gateway, signal }) => gateway.jobs.listGatewayJobs({}, { signal }));
    return !jobs.some(({ kind }) => kind === "alerts");
  });
}

function lastingFaults(cluster: ChaosCluster, session: EdgeSession): readonly LastingFault[] {
  return [
    {
      what: "a node dies, and the leader changes after the alert",
      subject: /is offline/,
      inject: () => cluster.kill("node-1"),
      async meanwhile() {
        await waitForConfirmation(session);
        await rollingRestart(cluster, [(await leaderOf(session)) ?? "master-1"]);
      },
    },
    { what: "a clock is wrong", subject: /clock/, inject: () => cluster.setClockOffset("node-2", 10 * minuteMs) },
    {
      what: "only one master and one gateway return after a power cut",
      subject: /cannot reach a leader/,
      async inject() {
        await cluster.killEverything();
        await Promise.all(["master-1", "gateway-1"].map((name) => cluster.startProcess(name)));
      },
    },
  ];
}

/** Checks with a real mail server that each lasting fault causes one alert and one all-clear, and a restart none. */
export async function checkAlerts(seed: number, report: (line: string) => void): Promise<FigureReport> {
  await using cleanup = new AsyncDisposableStack();
  // The nodes get their own disks, because a nearly full disk of the host would cause alerts too.
  const cluster = await ChaosCluster.start({ smallDisks: ["node-1", "node-2", "node-3", "node-4"] });
  cleanup.defer(() => cluster.destroy());
  // If the processes have their own network, this machine has the last address in it.
  const host = new URL(cluster.originOf("gateway-1")).hostname.replace(/^(10\..*)\.\d+$/, "$1.254");
  const server = await startMailServer({ disableReverseLookup: true }, host);
  cleanup.defer(() => server.stop());
  const subjects = () =>
    server.mails.map(({ text }) => /^Subject: (.*)/m.exec(text.replaceAll("\r\n ", " "))?.[1] ?? "");
  const violations = new Violations(report);
  const load = { clients: 1, pauseMs: 500, epochMs: 15_000, keptBytesMax: 32 << 20 };
  const workload = new Workload({
    ...cluster.shape,
    ...load,
    origins: cluster.origins,
    user: chaosUser,
    seed,
    violations,
  });
  const session = workload.newSession();
  const settings = { host, port: server.port, sender: "files@example.org" };
  await session.ask(({ gateway, signal }) => gateway.admin.setMailSettings({ settings }, { signal }));
  await workload.start();
  await rollingRestart(cluster);
  await workload.finish(2 * minuteMs);
  const figures: Figure[] = [];
  const expected: RegExp[] = [];
  const awaitMail = async (label: string, { subject }: LastingFault): Promise<string> => {
    const [pattern, startedAtMs] = [new RegExp(`(${label}): .*${subject.source}`), performance.now()];
    expected.push(pattern);
    await waitFor(`an e-mail that matches ${pattern}`, () => subjects().some((one) => pattern.test(one)), alertMsMax);
    report(subjects().at(-1) ?? "");
    return `${Math.round((performance.now() - startedAtMs) / 1000)} s`;
  };
  for (const fault of lastingFaults(cluster, session)) {
    await waitForConfirmation(session);
    await fault.inject();
    const alertDelay = await awaitMail("Warning|Critical", fault);
    await fault.meanwhile?.();
    await cluster.healEverything();
    figures.push({
      what: fault.what,
      value: `alert after ${alertDelay}, all-clear after ${await awaitMail("Resolved", fault)}`,
    });
  }
  await delay(duplicateMsMax);
  if (subjects().length !== expected.length) violations.add("too many e-mails", subjects().join("; "));
  return { figures, violations: [...violations.all.map(({ detail }) => detail), ...(await cluster.internalErrors())] };
}
