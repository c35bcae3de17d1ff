import { chmod, mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { findOpenKeyFiles } from "./key-files.ts";

test("finds the key files that a group or everybody can read, and no other files", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-keys-"));
  const open = { "authority.pem": 0o777, "node-2/certificate.pem": 0o640, "tls/drive/acme/account.pem": 0o604 };
  for (const [name, mode] of Object.entries({ ...open, "join.secret": 0o600, "authority.crt": 0o644 })) {
    const file = path.join(folder.path, name);
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, "");
    await chmod(file, mode);
  }
  expect(await findOpenKeyFiles(folder.path)).toEqual(Object.keys(open).map((name) => path.join(folder.path, name)));
});
