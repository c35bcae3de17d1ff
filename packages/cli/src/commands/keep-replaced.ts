import type { GetKeepReplacedResponse } from "@holdfast/proto/devices/v1/devices";
import { defineCommand } from "../command.ts";
import { folderAt, remoteFolderPath } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { oneOf } from "../values.ts";

export const keepReplaced = defineCommand({
  name: "s3 keep-replaced",
  summary: "show or set whether a folder keeps the files that S3 clients overwrite or delete",
  details:
    "In a bucket without versioning, a file that was stored through S3 is deleted permanently when an S3 client overwrites or deletes it, so a rewind cannot bring it back. With this setting, overwritten files become older versions and deleted files go to the trash. Both count towards your quota, and S3 clients do not list them. The setting also applies to subfolders.",
  arguments: {
    path: { value: remoteFolderPath, help: "a folder that you own, or a folder in a team folder that you manage" },
    state: { value: oneOf("on", "off"), isOptional: true, help: "the new setting" },
  },
  examples: ["holdfast s3 keep-replaced /data on", "holdfast s3 keep-replaced /data"],
  async run({ path, state }, { output }) {
    const session = await openSession();
    const { entryId } = await folderAt(session, path);
    if (state !== undefined) await sendChange(session.devices.setKeepReplaced, { entryId, isOn: state === "on" });
    const setting = await withRetries(() => session.devices.getKeepReplaced({ entryId }));
    const { isOn, isInherited, hasVersioning } = setting;
    output.document({ path, isOn, isInherited, hasVersioning });
    output.line(describeSetting(path, setting));
  },
});

function describeSetting(path: string, { isOn, isInherited, hasVersioning }: GetKeepReplacedResponse): string {
  if (hasVersioning && (isOn || isInherited))
    return `${path} has S3 versioning. The setting protects only the versions that were stored while versioning was off.`;
  if (hasVersioning) return `${path} has S3 versioning, which decides what is kept.`;
  if (isOn) return `${path} keeps the files that S3 clients overwrite or delete.`;
  if (isInherited)
    return `${path} keeps the files that S3 clients overwrite or delete, because a folder above it does.`;
  return `${path} does not keep the files that S3 clients overwrite or delete, if they were stored through S3.`;
}
