import { execFile } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { errorMessageOf, HoldfastError } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { locally } from "../local/local-failure.ts";
import { anyText } from "../values.ts";

const root = path.resolve(import.meta.dirname, "../../../..");
const unitFile = "/etc/systemd/system/holdfast.service";

export const serviceInstall = defineCommand({
  name: "service install",
  summary: "run Holdfast as a systemd service, now and at every boot",
  arguments: {
    setting: {
      value: anyText(),
      isRepeated: true,
      isOptional: true,
      help: 'settings of "npm start", written after --',
    },
  },
  options: {
    user: { value: anyText("NAME"), help: "run as this user (default: the owner of Holdfast's folder)" },
    print: { help: "print the unit file without installing it" },
  },
  examples: ["sudo holdfast service install --user holdfast -- --data /srv/holdfast"],
  async run({ setting: flags, ...given }, { output }) {
    if (flags.some((flag) => flag.includes("hfj_")))
      throw new UsageError(
        "Do not put a join token in the unit file, because every user can read it. Run `holdfast join TOKEN` once, stop it, and then install the service without the token.",
      );
    const once = flags.find((flag) => /^--(restore|rolled-back|recover-account|new-backup-key|moved)\b/.test(flag));
    if (once !== undefined)
      throw new UsageError(
        `${once} must be used only once, but the service would repeat it at every boot. Install the service without it.`,
      );
    const user = await run("id", "-nu", "--", given.user ?? String(statSync(root).uid));
    const searchPath = (process.env["PATH"] ?? "")
      .split(":")
      .filter((folder) => path.isAbsolute(folder) && !folder.includes("node_modules"));
    const unit = unitOf({ user, flags, directory: process.cwd(), searchPath: searchPath.join(":") });
    if (user === "root")
      output.note(
        "The service will run as root. To give it a dedicated user, see /help/administration/run-as-a-service in the web app.",
      );
    if (given.print) return void process.stdout.write(unit);
    if (!existsSync("/run/systemd/system"))
      throw new HoldfastError(
        "precondition",
        "This machine does not use systemd, so the service was not installed. Use --print to see the unit file.",
      );
    await locally(unitFile, "written", () => writeFile(unitFile, unit, { mode: 0o644 }));
    for (const step of [["daemon-reload"], ["enable", "holdfast"], ["restart", "holdfast"]])
      await run("systemctl", ...step);
    output.document({ unitFile, user });
    output.line(
      `Holdfast is starting as the user ${user}, and will start at every boot. To follow its log, run: journalctl -fu holdfast`,
    );
  },
});

/** Returns the text of the systemd unit. Relative paths in `flags` are resolved from `directory`. */
export function unitOf(service: {
  readonly user: string;
  readonly directory: string;
  readonly searchPath: string;
  readonly flags: readonly string[];
}): string {
  // systemd expands "%" in these settings and "$" in the command, unless they are doubled.
  const escaped = (text: string): string => text.replaceAll("%", "%%");
  const quoted = (word: string): string => (/^[\w./:,=-]+$/.test(word) ? word : escaped(JSON.stringify(word)));
  const command = [
    path.join(root, "node_modules/nodejs/bin/node"),
    path.join(root, "tools/launch.mjs"),
    "start",
    ...service.flags,
  ];
  return `[Unit]
Description=Holdfast file store
Wants=network-online.target
After=network-online.target local-fs.target remote-fs.target

[Service]
User=${service.user}
WorkingDirectory=${escaped(service.directory)}
Environment=${quoted(`PATH=${service.searchPath}`)}
ExecStart=${command.map((word) => quoted(word).replaceAll("$", () => "$$")).join(" ")}
UMask=0077
# Holdfast stops its roles in order, so that requests in progress can finish.
KillMode=mixed
TimeoutStopSec=90
# Holdfast restarts its own processes if the kernel kills them for using too much memory.
OOMPolicy=continue
Restart=on-failure
RestartSec=5
# Exit code 2 means that the settings are invalid or the machine was removed from the cluster.
RestartPreventExitStatus=2
LimitNOFILE=65536
AmbientCapabilities=CAP_NET_BIND_SERVICE
NoNewPrivileges=yes

[Install]
WantedBy=multi-user.target
`;
}

async function run(program: string, ...parameters: readonly string[]): Promise<string> {
  try {
    return (await promisify(execFile)(program, parameters)).stdout.trim();
  } catch (cause) {
    throw new HoldfastError("precondition", errorMessageOf(cause).trim(), { cause });
  }
}
