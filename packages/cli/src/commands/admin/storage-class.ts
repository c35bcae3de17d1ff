import { setTimeout as delay } from "node:timers/promises";
import { askAbout, requireConsent, sendCommand, type AdminCommand } from "../../admin/carry-out.ts";
import { folderClassDocument, folderClassTable, nameFolder } from "../../admin/folder-classes.ts";
import { printPrediction } from "../../admin/prediction.ts";
import { readStatus } from "../../admin/status-view.ts";
import {
  conversionSentence,
  offersTable,
  readStorage,
  storageDocument,
  storageSentence,
  usageTable,
} from "../../admin/storage-view.ts";
import { defineCommand, type CommandContext } from "../../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../../exit-code.ts";
import { remoteFolderPath } from "../../remote-path.ts";
import { openSession } from "../../session.ts";
import { withRetries } from "../../transfer/retry.ts";
import { anyText, duration, storageClassName, yesOption } from "../../values.ts";

const pollMs = 500;

const ownerOption = {
  value: anyText("OWNER"),
  help: "the e-mail address or team folder whose files contain the folder (default: your own files)",
} as const;

export const storageClassShow = defineCommand({
  name: "storage-class show",
  summary: "show the storage class, the disk space in use and the progress of the conversion",
  options: {
    wait: { help: "wait until the conversion is done, and exit with code 12 on timeout" },
    timeout: { value: duration, default: "1d", help: "the maximum time to wait with --wait" },
  },
  examples: ["holdfast storage-class show", "holdfast storage-class show --wait --timeout 2h"],
  async run({ wait, timeout: timeoutMs }, { output, signal }) {
    const session = await openSession();
    const untilMs = performance.now() + timeoutMs;
    const read = () => readStorage(session, { withProtection: true });
    let storage = await read();
    const mustWait = (): boolean => wait && storage.conversion?.state !== "done";
    while (mustWait() && performance.now() < untilMs) {
      await delay(pollMs, undefined, { signal });
      storage = await read();
    }
    output.document({ ...storageDocument(storage), failuresLeft: storage.failuresLeft });
    output.line(storageSentence(storage));
    output.line(storage.protectionText);
    output.line(conversionSentence(storage.conversion) || "There is nothing to convert.");
    if (storage.usages.length > 0) output.line(`\n${usageTable(storage)}`);
    if (mustWait()) throw new ExitSignal(exitCodes.unhealthy, "The conversion did not finish in time.");
  },
});

export const storageClassLs = defineCommand({
  name: "storage-class ls",
  summary: "list the storage classes, with their disk use and protection on this cluster",
  examples: ["holdfast storage-class ls"],
  async run(_given, { output }) {
    const storage = await readStorage(await openSession());
    const classes = storage.offers.map(
      ({ storageClass, layout, diskUsePercent, failuresSurvived, machinesMin, refusal }) => ({
        storageClass,
        layout,
        diskUsePercent,
        failuresSurvived,
        machinesMin,
        refusal,
      }),
    );
    output.document({ storageClass: storage.storageClass, machineCount: storage.machineCount, classes });
    output.line(offersTable(storage));
  },
});

export const storageClassSet = defineCommand({
  name: "storage-class set",
  summary: "choose between replicas and erasure coding",
  details:
    "The command first shows how much disk space the class needs and which failures it survives. In a terminal, it then asks for confirmation. Existing files are converted in the background. A folder keeps its former class for 30 days if the new class is weaker, unless you add --now.",
  arguments: { class: { value: storageClassName, help: "replicas-2 to replicas-5, parity-1 or parity-2" } },
  options: {
    folder: { value: remoteFolderPath, help: "set the class of this folder instead of the whole cluster" },
    owner: ownerOption,
    now: { help: "convert the existing files without the usual delay" },
    "dry-run": { help: "only show what would change" },
    yes: yesOption,
  },
  examples: [
    "holdfast storage-class set parity-1 --dry-run",
    "holdfast storage-class set parity-2 --now",
    "holdfast storage-class set parity-1 --folder /Videos --now",
    "holdfast storage-class set replicas-3 --owner Accounting --folder /",
  ],
  async run({ class: storageClass, folder, owner, now: isImmediate, "dry-run": isDryRun, yes }, context) {
    if (folder !== undefined)
      return changeFolderClass({ folder, owner, storageClass, isImmediate, isDryRun, yes }, context);
    if (owner !== undefined)
      throw new UsageError("--owner requires --folder. To set the class of all files of that owner, add --folder /.");
    const { output } = context;
    const session = await openSession();
    const status = await readStatus(session);
    const command: AdminCommand = { case: "setStorageClass", value: { storageClass, isImmediate } };
    const question = askAbout(command);
    if (isDryRun) return printPrediction(await withRetries(() => session.fleet.predict({ question })), status, output);
    const action = `change the storage class to ${storageClass}`;
    await requireConsent(session, { question, action, isYes: yes }, { context, status });
    const { index } = await sendCommand(session, command, context);
    output.document({ storageClass, index });
    output.line(`The storage class is now ${storageClass}.`);
    output.note("To follow the conversion, run: holdfast storage-class show");
  },
});

export const storageClassUnset = defineCommand({
  name: "storage-class unset",
  summary: "remove the storage class of a folder",
  details:
    "The folder gets the class of its parent folder or of the cluster again. If that class is weaker, the folder keeps its former class for 30 days, unless you add --now.",
  options: {
    folder: { value: remoteFolderPath, isRequired: true, help: "the folder" },
    owner: ownerOption,
    now: { help: "convert the existing files without the usual delay" },
    "dry-run": { help: "only show what would change" },
    yes: yesOption,
  },
  examples: ["holdfast storage-class unset --folder /Videos"],
  run: ({ folder, owner, now: isImmediate, "dry-run": isDryRun, yes }, context) =>
    changeFolderClass({ folder, owner, storageClass: "", isImmediate, isDryRun, yes }, context),
});

export const storageClassFolders = defineCommand({
  name: "storage-class folders",
  summary: "list the folders that have their own storage class",
  examples: ["holdfast storage-class folders"],
  async run(_given, { output }) {
    const session = await openSession();
    const { folders, isApplying } = await withRetries(() => session.fleet.listFolderClasses({}));
    output.document({ folders: folders.map(folderClassDocument), isApplying });
    output.line(folders.length === 0 ? "No folder has its own storage class." : folderClassTable(folders));
    if (isApplying) output.note("The latest changes are still being applied to the files.");
  },
});

export const storageClassPause = defineCommand({
  name: "storage-class pause",
  summary: "pause the conversion between replicas and stripes",
  details: "Repair continues, and so do the conversions that protect files after a failure or that free up space.",
  examples: ["holdfast storage-class pause"],
  run: (_given, context) => setPaused(true, context),
});

export const storageClassResume = defineCommand({
  name: "storage-class resume",
  summary: "resume the conversion between replicas and stripes",
  examples: ["holdfast storage-class resume"],
  run: (_given, context) => setPaused(false, context),
});

async function setPaused(isPaused: boolean, context: CommandContext): Promise<void> {
  const { index } = await sendCommand(await openSession(), { case: "pauseConversion", value: { isPaused } }, context);
  context.output.document({ isPaused, index });
  context.output.line(isPaused ? "The conversion is paused." : "The conversion has been resumed.");
}

interface FolderChange {
  readonly folder: string;
  readonly owner: string | undefined;
  /** An empty string removes the class. */
  readonly storageClass: string;
  readonly isImmediate: boolean;
  readonly isDryRun: boolean;
  readonly yes: boolean;
}

async function changeFolderClass(change: FolderChange, context: CommandContext): Promise<void> {
  const { folder, owner, storageClass, isImmediate, isDryRun, yes } = change;
  const { output } = context;
  const session = await openSession();
  const status = await readStatus(session);
  const value = { ...(await nameFolder(session, folder, owner)), storageClass, isImmediate };
  const command: AdminCommand = { case: "setFolderClass", value };
  const question = askAbout(command);
  if (isDryRun) return printPrediction(await withRetries(() => session.fleet.predict({ question })), status, output);
  const name = owner === undefined ? folder : `${folder} of ${owner}`;
  const action =
    storageClass === ""
      ? `remove the storage class of ${name}`
      : `change the storage class of ${name} to ${storageClass}`;
  const { classChange } = await requireConsent(session, { question, action, isYes: yes }, { context, status });
  const { index } = await sendCommand(session, command, context);
  const { fromClass = "", toClass = storageClass, isWeaker = false } = classChange ?? {};
  const isDelayed = isWeaker && !isImmediate;
  output.document({ folder, owner, storageClass: toClass, isInherited: storageClass === "", isDelayed, index });
  output.line(
    storageClass === ""
      ? `The folder ${name} now inherits the class ${toClass}.`
      : `The storage class of ${name} is now ${toClass}.`,
  );
  output.note(
    isDelayed
      ? `Its files keep ${fromClass} for up to 30 days. To convert them now, repeat the command with --now.`
      : "To follow the conversion, run: holdfast storage-class show",
  );
}
