import { execFile } from "node:child_process";
import { existsSync, realpathSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { errorMessageOf, HoldfastError } from "@holdfast/base";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { locally } from "../../local/local-failure.ts";
import { customService, packagedService, unitOf, type Service } from "../../service-unit.ts";
import { anyText } from "../../values.ts";

const root = path.resolve(import.meta.dirname, "../../../../..");
const unitFile = "/etc/systemd/system/holdfast.service";
const packagedUnitFile = "/usr/lib/systemd/system/holdfast.service";

export const serviceInstall = defineCommand({
  name: "service install",
  summary: "run Holdfast as a systemd service, now and at every boot",
  details:
    "The Debian package already contains a service, which this command only enables. That service takes its settings from /etc/holdfast/holdfast.conf.",
  arguments: {
    setting: {
      value: anyText(),
      isRepeated: true,
      isOptional: true,
      help: 'settings of "holdfast start", written after --',
    },
  },
  options: {
    user: { value: anyText("NAME"), help: "run as this user (default: the owner of Holdfast's folder)" },
    print: { help: "print the unit file without installing it" },
  },
  examples: ["sudo holdfast service install --user holdfast -- --data /srv/holdfast"],
  async run({ setting: flags, ...given }, { output }) {
    await refuseOneTimeSettings(flags);
    const service = await planService(flags, given.user);
    const { user } = service;
    if (user === "root")
      output.note(
        "The service will run as root. To give it a dedicated user, see /help/administration/run-as-a-service in the web app.",
      );
    if (given.print) return void process.stdout.write(unitOf(service));
    if (!existsSync("/run/systemd/system"))
      throw new HoldfastError(
        "precondition",
        "This machine does not use systemd, so the service was not installed. Use --print to see the unit file.",
      );
    if (process.getuid?.() !== 0)
      throw new HoldfastError("denied", "Only root can install a service. Run this command again with sudo.");
    const isPackaged = service === packagedService;
    if (!isPackaged) await requireWorkingDirectory(user);
    // systemd would report a successful start even if Holdfast then refused its settings.
    await run("runuser", "--user", user, "--", ...service.command, "--check");
    if (!isPackaged) await locally(unitFile, "written", () => writeFile(unitFile, unitOf(service), { mode: 0o644 }));
    for (const step of [["daemon-reload"], ["enable", "holdfast"], ["restart", "holdfast"]])
      await run("systemctl", ...step);
    output.document({ unitFile: isPackaged ? packagedUnitFile : unitFile, user });
    output.line(
      `Holdfast is starting as the user ${user}, and will start at every boot. To follow its log, run: journalctl -fu holdfast`,
    );
  },
});

async function refuseOneTimeSettings(flags: readonly string[]): Promise<void> {
  const { oneTimeSettings } = await import("@holdfast/runtime/node");
  if (flags.some((flag) => flag.includes("hfj_")))
    throw new UsageError(
      "Do not put a join token in the unit file, because every user can read it. Run `holdfast join TOKEN` once, stop it, and then install the service without the token.",
    );
  // Only the configuration file can hold --restore, because Holdfast then checks that it names an off-site backup.
  const once = flags.find((flag) => [...oneTimeSettings, "restore"].some((name) => flag.split("=")[0] === `--${name}`));
  if (once !== undefined)
    throw new UsageError(
      `${once} must be used only once, but the service would repeat it at every boot. Install the service without it.`,
    );
}

/** Throws `denied` unless `user` can enter the current folder, because systemd could not start the service there. */
async function requireWorkingDirectory(user: string): Promise<void> {
  const directory = process.cwd();
  await run("runuser", "--user", user, "--", "test", "-x", directory).catch((cause: unknown) => {
    const message = `The service would run in the current folder, ${directory}, but the user ${user} cannot open it. Nothing was changed. Change to a folder that this user can open, such as /, and run the command again.`;
    throw new HoldfastError("denied", message, { cause });
  });
}

/** Returns the service that runs this installation. Errors: `UsageError`, `precondition` (no such user). */
async function planService(flags: readonly string[], givenUser: string | undefined): Promise<Service> {
  const { defaultConfigFile, installation, releaseProgram } = await import("@holdfast/runtime/node");
  const [packagedProgram = ""] = packagedService.command;
  if ([packagedUnitFile, packagedProgram].every(existsSync) && realpathSync(packagedProgram) === releaseProgram) {
    if (flags.length === 0 && (givenUser ?? packagedService.user) === packagedService.user) return packagedService;
    throw new UsageError(
      `The package's service runs as the user ${packagedService.user}, and takes its settings from ${defaultConfigFile}. Edit that file, and then run this command without settings.`,
    );
  }
  const user = await run("id", "-nu", "--", givenUser ?? String(statSync(root).uid));
  const searchPath = (process.env["PATH"] ?? "")
    .split(":")
    .filter((folder) => path.isAbsolute(folder) && !folder.includes("node_modules"))
    .join(":");
  const isCheckout = installation() === "checkout";
  // On a system without libatomic, only this command can start the pinned Node.js. See tools/launch.mjs.
  const launcher = [path.join(root, "node_modules/.bin/node"), path.join(root, "tools/launch.mjs")];
  const command = [...(isCheckout ? launcher : [releaseProgram]), "start", ...flags];
  const directory = process.cwd();
  // A checkout builds in its own folder, and the data is in the working directory by default. Both may be below /usr.
  const writablePaths = new Set([...(isCheckout ? [root] : []), ...(directory === "/" ? [] : [directory])]);
  return customService({ user, command, directory, searchPath }, [...writablePaths]);
}

async function run(program: string, ...parameters: readonly string[]): Promise<string> {
  try {
    return (await promisify(execFile)(program, parameters)).stdout.trim();
  } catch (cause) {
    throw new HoldfastError("precondition", errorMessageOf(cause).trim(), { cause });
  }
}
