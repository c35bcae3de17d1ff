import { setTimeout as delay } from "node:timers/promises";
import { newestFeatureLevel } from "@holdfast/base";
import type { FeatureLevel } from "@holdfast/proto/machines/v1/machines";
import { fleetDocument, fleetSentences, readFleet } from "../../admin/fleet-view.ts";
import {
  filesSentence,
  offlineSentence,
  overviewDocument,
  problemLines,
  readCompleteSnapshot,
  readSnapshot,
  freeSpaceSentence,
  toleranceText,
} from "../../admin/overview.ts";
import {
  chunksDocument,
  healthSentence,
  mastersTable,
  nodesTable,
  repairSentence,
  diskSpaceSentence,
  statusDocument,
} from "../../admin/status-view.ts";
import { conversionSentence, readStorage, storageDocument, storageSentence } from "../../admin/storage-view.ts";
import { defineCommand } from "../../command.ts";
import { exitCodes, ExitSignal } from "../../exit-code.ts";
import { openSession } from "../../session.ts";
import { readAll, sendBytes } from "../../transfer/http-bytes.ts";
import { duration } from "../../values.ts";

const pollMs = 500;

export const adminStatus = defineCommand({
  name: "admin status",
  summary: "show masters, nodes and the health of the data",
  examples: ["holdfast admin status"],
  async run(_given, { output }) {
    const session = await openSession();
    const { status, overview } = await readSnapshot(session);
    const fleet = await readFleet(session);
    const storage = await readStorage(session);
    output.document({
      ...statusDocument(status),
      ...overviewDocument(overview),
      ...fleetDocument(fleet, status),
      storage: storageDocument(storage),
    });
    const sentences = [
      offlineSentence(overview) + healthSentence(status),
      status.protection?.sentence ?? "",
      toleranceText(overview),
      ...status.cautions,
      repairSentence(status),
      storageSentence(storage),
      conversionSentence(storage.conversion),
      diskSpaceSentence(status),
      freeSpaceSentence(overview),
      ...fleetSentences(fleet, status),
      featureLevelSentence(overview.featureLevel),
      ...problemLines(overview),
    ];
    output.line(`${sentences.filter((line) => line !== "").join("\n")}\n`);
    output.line(`${mastersTable(status)}\n`);
    output.line(nodesTable(status));
    output.line(`\n${filesSentence(status, overview)}`);
  },
});

export const adminHealth = defineCommand({
  name: "admin health",
  summary: "check the cluster and list problems that need attention",
  options: {
    strict: { help: "exit with code 12 if a replica is missing or there is a warning" },
    wait: { help: "wait until the cluster is healthy, and exit with code 12 on timeout" },
    timeout: { value: duration, default: "60s", help: "the maximum time to wait with --wait" },
  },
  examples: ["holdfast admin health --strict", "holdfast admin health --wait --timeout 10m"],
  async run({ strict, wait, timeout: timeoutMs }, { output, signal }) {
    const session = await openSession();
    const untilMs = performance.now() + timeoutMs;
    for (;;) {
      const { status, overview, isComplete } = await readCompleteSnapshot(session, untilMs, signal);
      const chunks = chunksDocument(status);
      const hasAllReplicas = chunks.under + chunks.missing + status.stagedFileCount === 0;
      const hasWarnings = overview.problems.some(({ severity }) => severity !== "notice");
      const isHealthy = isComplete && hasAllReplicas && !(strict && hasWarnings);
      if (isHealthy || !wait || performance.now() > untilMs) {
        output.document({ isHealthy, ...chunks, problems: overviewDocument(overview)["problems"] });
        output.line([offlineSentence(overview) + healthSentence(status), ...problemLines(overview)].join("\n"));
        if (!isHealthy && (strict || wait))
          throw new ExitSignal(exitCodes.unhealthy, "The cluster is not fully healthy.");
        return;
      }
      await delay(pollMs, undefined, { signal });
    }
  },
});

export const adminMetricsToken = defineCommand({
  name: "admin metrics-token",
  summary: "print the token for Prometheus",
  details: "The token only grants read access to /api/v1/metrics.",
  examples: ["holdfast admin metrics-token"],
  async run(_given, { output, signal }) {
    const { profile } = await openSession();
    const token = await readAll(await sendBytes(profile, { method: "GET", path: "/api/v1/metrics/token", signal }));
    output.document({ token });
    output.line(token);
  },
});

/** A leader that is older than this command does not know that newer features exist. */
function featureLevelSentence(state: FeatureLevel | undefined): string {
  if (state === undefined || state.newestLevel >= newestFeatureLevel) return state?.sentence ?? "";
  return `New features will be enabled once you have upgraded every machine (feature level ${state.level} of ${newestFeatureLevel}).`;
}
