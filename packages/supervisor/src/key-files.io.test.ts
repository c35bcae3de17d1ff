import { chmod, mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { findOpenKeyFiles } from "./key-files.ts";

test("finds the key files that a group or everybody can read, and no other files", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-keys-"));
  const open = {
    "authority.pem": 0o777,
    "backup.key.copy": 0o644,
    "machine.json.spare": 0o644,
    "node-2.join": 0o644,
    "node-2/certificate.pem": 0o640,
    "node-2/certificate.pem.spare": 0o640,
    "tls/drive/acme/account.pem": 0o604,
    "tls/drive/key.pem.spare": 0o604,
  };
  const others = { "join.secret": 0o600, "authority.crt": 0o644, "node-2/a.pem": 0o644, "tls/drive/a.json": 0o644 };
  for (const [name, mode] of Object.entries({ ...open, ...others })) {
    const file = path.join(folder.path, name);
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, "");
    await chmod(file, mode);
  }
  expect(await findOpenKeyFiles(folder.path)).toEqual(Object.keys(open).map((name) => path.join(folder.path, name)));
});
