/**
 * Regenerates the screenshots in docs/images from running clusters. To update only some of them, name their groups:
 * `npm run screenshots -- [files] [comments] [history] [admin] [cluster]`.
 */
import { startLocalCluster } from "@holdfast/tests-harness";
import { launchBrowser } from "../browser.ts";
import { captureAdminTasks, captureCluster, clusterFlags } from "./admin.ts";
import { saveScreenshots } from "./capture.ts";
import { captureComments } from "./comments.ts";
import { captureUserTasks } from "./files.ts";
import { captureHistory } from "./history.ts";

const groups = [
  { name: "files", capture: captureUserTasks, flags: [] },
  { name: "comments", capture: captureComments, flags: [] },
  { name: "admin", capture: captureAdminTasks, flags: ["--name", "office"] },
  { name: "cluster", capture: captureCluster, flags: clusterFlags },
];
const requested = process.argv.slice(2);
const unknown = requested.filter((name) => name !== "history" && !groups.some((group) => group.name === name));
if (unknown.length > 0) throw new Error(`Unknown screenshot groups: ${unknown.join(", ")}`);

const browser = await launchBrowser({ isWhole: true });
try {
  if (requested.length === 0 || requested.includes("history")) await captureHistory(browser);
  for (const { name, capture, flags } of groups) {
    if (requested.length > 0 && !requested.includes(name)) continue;
    const cluster = await startLocalCluster({ flags });
    try {
      await capture(browser, cluster);
    } finally {
      await Promise.all(browser.contexts().map((context) => context.close()));
      await cluster.destroy();
    }
  }
} finally {
  await saveScreenshots();
  await browser.close();
}
process.exit();
