import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { createAuthority } from "@holdfast/trust";
import { afterEach, beforeEach, expect, test } from "vitest";
import { protectFiles, reconcileEncryptionKeys, repairFiles, requireSoundKeys } from "./protected-files.ts";

const [a, b, c] = ["a", "b", "c"].map((digit) => `${digit.repeat(64)}\n`) as [string, string, string];
const authority = createAuthority("0".repeat(32));

let folder: string;
const at = (name: string): string => path.join(folder, name);
beforeEach(async () => {
  folder = await mkdtemp(path.join(tmpdir(), "holdfast-protected-"));
});
afterEach(() => rm(folder, { recursive: true }));

test("a secret with a damaged digit is repaired, stays private, and is reported", async () => {
  await writeFile(at("join.secret"), a);
  await protectFiles(folder);
  await writeFile(at("join.secret"), `c${a.slice(1)}`);
  const lines: string[] = [];
  await repairFiles(folder, (line) => lines.push(line));
  expect(await readFile(at("join.secret"), "utf8")).toBe(a);
  for (const name of ["join.secret", "join.secret.spare"]) expect((await stat(at(name))).mode & 0o777).toBe(0o600);
  expect(lines).toEqual([expect.stringContaining(`${at("join.secret")} was damaged`)]);
});

test("an identity of a newer version is not overwritten, and the message says what to do if the file is damaged", async () => {
  await writeFile(at("holdfast.json"), '{"format":1}');
  await protectFiles(folder);
  await writeFile(at("holdfast.json"), '{"format":999}');
  await expect(repairFiles(folder, () => undefined)).rejects.toThrow(/newer version instead.*damaged: delete it/);
  expect(await readFile(at("holdfast.json"), "utf8")).toBe('{"format":999}');
});

test.each([
  ["a key was added", c + a + b, c + a + b],
  ["a digit changed", `c${a.slice(1)}${b}`, a + b],
  ["it was cut between two keys", a, a + b],
  ["it was cut in a key that was added", c.slice(0, 30), a + b],
  ["another machine's file lacks a key", c + b, c + a + b],
  ["it is missing", "", a + b],
])("no encryption key is lost or invented when %s", (_, found, wanted) => {
  expect(reconcileEncryptionKeys(found, a + b)).toBe(wanted);
});

test("a damaged key without a spare copy is refused, with its path and recovery advice", async () => {
  const refusal = (state: string): RegExp => new RegExp(`^${at("authority.pem")} is ${state}.*--restore`);
  await requireSoundKeys(folder, []);
  await expect(requireSoundKeys(folder, ["authority.pem"])).rejects.toThrow(refusal("missing"));
  // These positions are in the certificate's signature and in the private half of the key.
  for (const offset of [authority.indexOf("-----END") - 12, authority.indexOf("BEGIN PRIVATE KEY") + 80]) {
    const other = authority[offset] === "A" ? "B" : "A";
    await writeFile(at("authority.pem"), authority.slice(0, offset) + other + authority.slice(offset + 1));
    await expect(requireSoundKeys(folder, [])).rejects.toThrow(refusal("damaged"));
  }
  await writeFile(at("authority.pem"), authority);
  await requireSoundKeys(folder, ["authority.pem"]);
});
