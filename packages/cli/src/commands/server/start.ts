import { defineCommand } from "../../command.ts";
import { dataFolderDefault } from "../../local/data-folder.ts";
import { supervisorScript } from "../../local/server-package.ts";
import { anyText, localEntry, localFolder } from "../../values.ts";

/** The options that say where a machine's settings and data are. */
export const machineOptions = {
  config: {
    value: localEntry,
    help: "the configuration file (default: HOLDFAST_CONFIG, or /etc/holdfast/holdfast.conf unless you run a checkout)",
  },
  data: { value: localFolder, help: `the data folder of this machine (${dataFolderDefault})` },
} as const;

/** The options that say how users and other machines reach a machine. */
export const addressOptions = {
  host: { value: anyText("HOST"), help: "the address on which the web app and S3 listen" },
  port: { value: anyText("N"), help: "the port of the web app" },
  advertiseHost: { value: anyText("HOST"), help: "the address that other machines use to reach this machine" },
  publicUrl: { value: anyText("URL"), help: "the URL that users open" },
} as const;

export const start = defineCommand({
  name: "start",
  summary: "run this machine until Ctrl+C; the first start creates a cluster",
  details:
    'Settings come from flags, then from environment variables, and then from the configuration file. The most common settings are shown here, and "holdfast start --help --all" lists all of them.',
  options: {
    ...machineOptions,
    check: { help: "check the settings and the data folder without starting" },
    encrypt: { help: "encrypt the data folder at the first start" },
    ...addressOptions,
  },
  passesWordsOn: true,
  examples: ["holdfast start --data /srv/holdfast --host 0.0.0.0", "holdfast start --config holdfast.conf --check"],
  run: (_given, _context, words) => becomeSupervisor(words, {}),
});

/**
 * Replaces this process with the supervisor, so that the supervisor receives signals directly and no idle parent
 * process uses memory.
 */
export async function becomeSupervisor(flags: readonly string[], environment: NodeJS.ProcessEnv): Promise<never> {
  const { replaceProcess } = await import("@holdfast/runtime/node");
  const directory = { HOLDFAST_CALLER_DIRECTORY: process.cwd() };
  return replaceProcess(supervisorScript, flags, { ...process.env, ...environment, ...directory });
}
