// Does what a machine does when the leader names a new backup key and later confirms that it is saved. The arguments
// are DATA and the new backup key.
import { parseBackupKey } from "../../../../packages/supervisor/src/encryption/disk-key.ts";
import { ManagedDiskKey } from "../../../../packages/supervisor/src/encryption/managed-disk-key.ts";

const [dataPath = "", identity = ""] = process.argv.slice(2);
const { recipient = "" } = (await parseBackupKey(identity)) ?? {};
const diskKey = await ManagedDiskKey.open(dataPath, undefined, (line) => process.stderr.write(`${line}\n`));
for (const isBackupKeySaved of [false, true]) {
  const answer = {
    $typeName: "holdfast.encryption.v1.DiskKeyAnswer",
    tokenSha256: new Uint8Array(),
    isBackupKeySaved,
  } as const;
  await diskKey?.obey(answer, recipient);
  process.stdout.write(isBackupKeySaved ? "done" : "added, ");
}
