import { defineCommand } from "../command.ts";
import type { Output } from "../output.ts";
import { folderAt, remoteFolderPath } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { oneOf } from "../values.ts";

export const folderShow = defineCommand({
  name: "folder show",
  summary: "show whether a folder is marked as application data",
  arguments: { path: { value: remoteFolderPath, help: "the folder" } },
  examples: ["holdfast folder show /backups"],
  async run({ path }, { output }) {
    const session = await openSession();
    await showSettings(session, path, (await folderAt(session, path)).entryId, output);
  },
});

export const folderSet = defineCommand({
  name: "folder set",
  summary: "mark a folder as application data, or remove the mark",
  details:
    "Application data is excluded from search, previews, recent files and warnings about mass changes. When an app deletes or overwrites its own files there, they are deleted permanently. Items that are moved into the folder later stay protected. App passwords can't change this setting.",
  arguments: {
    path: { value: remoteFolderPath, help: "a folder that you own, or a folder in a team folder that you manage" },
  },
  options: {
    appData: { value: oneOf("on", "off"), isRequired: true, help: "whether the folder holds application data" },
  },
  examples: ["holdfast folder set /backups --app-data on"],
  async run({ path, appData }, { output }) {
    const session = await openSession();
    const { entryId } = await folderAt(session, path);
    await sendChange(session.devices.setAppData, { entryId, isOn: appData === "on" });
    await showSettings(session, path, entryId, output);
    if (appData === "on")
      output.note(
        'Apps can now delete their files in this folder permanently, without a warning. To protect backups from a stolen key, see "holdfast s3 object-lock enable --help".',
      );
  },
});

async function showSettings(session: Session, path: string, entryId: bigint, output: Output): Promise<void> {
  const { isOn, isInherited } = await withRetries(() => session.devices.getAppData({ entryId }));
  output.document({ path, appData: { isOn, isInherited } });
  if (isInherited && !isOn) output.line(`${path} is inside a folder that is marked as application data.`);
  else output.line(`${path} is ${isOn ? "" : "not "}marked as application data.`);
}
