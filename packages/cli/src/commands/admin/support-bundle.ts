import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { formatBytes, HoldfastError, listFewWords } from "@holdfast/base";
import { defineCommand } from "../../command.ts";
import { localDataFolder } from "../../local/data-folder.ts";
import { locally } from "../../local/local-failure.ts";
import { duration, localEntry, localFolder } from "../../values.ts";

export const adminSupportBundle = defineCommand({
  name: "admin support-bundle",
  summary: "collect logs, status and settings for a bug report",
  details:
    "The zip contains no secrets, e-mail addresses or file names, and is not sent anywhere. See /help/administration/report-a-bug in the web app.",
  arguments: {
    file: { value: localEntry, isOptional: true, help: "the zip to create (default: holdfast-support-TIME.zip)" },
  },
  options: {
    data: { value: localFolder, help: "read only this data folder, which also works on a stopped machine" },
    timeout: { value: duration, default: "30s", help: "how long to wait for the cluster and for its machines" },
  },
  examples: ["holdfast admin support-bundle", "holdfast admin support-bundle report.zip --data /var/lib/holdfast"],
  async run({ file, data, timeout: timeoutMs }, { output, signal }) {
    const target = path.resolve(file ?? `holdfast-support-${new Date().toISOString().replace(/[-:]|\.\d+/g, "")}.zip`);
    if (existsSync(target))
      throw new HoldfastError("nameTaken", `${target} already exists. Choose a new file name for the bundle.`);
    // The module is imported on demand, so that other commands start faster.
    const { createSupportBundle } = await import("../../admin/support-bundle.ts");
    const options = { isLocal: data !== undefined, dataFolder: () => localDataFolder(data), timeoutMs, signal };
    const { zip, ...summary } = await createSupportBundle(options);
    await locally(target, "written", () => writeFile(target, zip, { mode: 0o600, flag: "wx" }));

    const { answeredNames, notAnswering, missing } = summary;
    output.document({ path: target, sizeBytes: zip.length, ...summary });
    const machines = answeredNames.length === 0 ? "no logs" : `the logs of ${listFewWords(answeredNames)}`;
    output.line(`The support bundle was saved to ${target} (${formatBytes(zip.length)}). It contains ${machines}.`);
    for (const { name, reason } of [...notAnswering, ...missing]) output.note(`Not included: ${name}. ${reason}`);
    if (notAnswering.length > 0)
      output.note("To get the logs of such a machine, run this command on it with --data DIR.");
  },
});
