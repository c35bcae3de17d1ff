import { execFile } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { promisify } from "node:util";
import { errorMessageOf, HoldfastError } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { locally } from "../local/local-failure.ts";
import { anyText } from "../values.ts";
import path from "node:path";

const root = path.resolve(import.meta.dirname, "../../../..");
const unitFile = "/etc/systemd/system/holdfast.service";

export const serviceInstall = defineCommand({
  name: "service install",
  summary: "let systemd run Holdfast, now and at every boot",
  arguments: {
    setting: { value: anyText(), isRepeated: true, isOptional: true, help: 'settings of "npm start", after --' },
  },
  options: {
    user: { value: anyText("NAME"), help: "run as this user (default: the owner of Holdfast's folder)" },
    print: { help: "only print the unit" },
  },
  examples: ["sudo holdfast service install --user holdfast -- --data /srv/holdfast"],
  async run({ setting: flags, ...given }, { output }) {
    if (flags.some((flag) => flag.includes("hfj_")))
      throw new UsageError(
        "Everybody can read a unit. Run `holdfast join TOKEN` once, stop it, and leave the token out here.",
      );
    const once = flags.find((flag) => /^--(restore|recover-account|new-backup-key|moved)\b/.test(flag));
    if (once !== undefined)
      throw new UsageError(`${once} is for one start, and the service would repeat it at every boot.`);
    const user = await run("id", "-nu", "--", given.user ?? String(statSync(root).uid));
    const searchPath = (process.env["PATH"] ?? "")
      .split(":")
      .filter((folder) => path.isAbsolute(folder) && !folder.includes("node_modules"));
    const unit = unitOf({ user, flags, directory: process.cwd(), searchPath: searchPath.join(":") });
    if (user === "root")
      output.note("The service would run as root. docs/administration/run-as-a-service.md gives it a user of its own.");
    if (given.print) return void process.stdout.write(unit);
    if (!existsSync("/run/systemd/system"))
      throw new HoldfastError(
        "precondition",
        "systemd does not run on this machine. Nothing was changed; --print shows the unit.",
      );
    await locally(unitFile, "written", () => writeFile(unitFile, unit, { mode: 0o644 }));
    for (const step of [["daemon-reload"], ["enable", "holdfast"], ["restart", "holdfast"]])
      await run("systemctl", ...step);
    output.document({ unitFile, user });
    output.line(`Holdfast starts as ${user}, now and at every boot. Watch it with: journalctl -fu holdfast`);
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
# Holdfast stops its roles in order, so that requests under way are finished.
KillMode=mixed
TimeoutStopSec=90
# Holdfast itself restarts a process that the kernel kills for its memory.
OOMPolicy=continue
Restart=on-failure
RestartSec=5
# Wrong settings, or a machine that was removed.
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
