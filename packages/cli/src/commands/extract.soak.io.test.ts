/** Extracts archives that real programs have created. A test is skipped if its program is not installed. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, test, vi } from "vitest";
import { holdfast, holdfastOk, randomContent } from "../testing/backed-up-cluster.ts";
import { startExtractingCluster } from "../testing/extracting-cluster.ts";
import { localTree } from "../testing/local-tree.ts";

const { edge, newUser } = await startExtractingCluster();
const folder = mkdtempSync(path.join(tmpdir(), "holdfast-extract-"));
afterAll(async () => {
  vi.unstubAllEnvs();
  await edge.stop();
  rmSync(folder, { recursive: true });
});

const source = path.join(folder, "source");
const longName = `${"long ".repeat(30)}name.txt`;
const date = "2019-07-08T09:10:12.000Z";
mkdirSync(path.join(source, "top/empty"), { recursive: true });
const contents = { "Größe 東京.txt": "size", none: "", [longName]: "long", large: randomContent(400_000) };
for (const [name, content] of Object.entries(contents)) writeFileSync(path.join(source, "top", name), content);
writeFileSync(path.join(source, "top/zeros"), Buffer.alloc(9_000_000));
for (const name of Object.keys(localTree(source))) utimesSync(path.join(source, name), new Date(date), new Date(date));

/** Runs a shell command that writes the archive `$OUT`, and returns the archive. */
function archiveBy(command: string, skip: (note: string) => never): Buffer {
  const [program = ""] = command.split(" ");
  if (spawnSync("which", [program]).status !== 0) skip(`${program} is not installed`);
  const file = path.join(mkdtempSync(path.join(folder, "out-")), "archive.zip");
  const env = { ...process.env, OUT: file, TZ: "America/New_York", LC_ALL: "C.UTF-8" };
  execFileSync("sh", ["-c", command], { cwd: source, env, stdio: "pipe" });
  return readFileSync(file);
}

/** The second value says whether the archive records only local times, and therefore needs the right time zone. */
test.for<[string, boolean]>([
  ["zip -qr $OUT top", false],
  ["zip -qrX -0 $OUT top", true],
  ["zip -qr -fz $OUT top", false],
  ["zip -qr - top | cat > $OUT", false],
  ["7zz a -tzip $OUT top", false],
  ["7zz a -tzip -mm=Deflate64 $OUT top", false],
  ["7zz a -ttar $OUT top", false],
  ["bsdtar --format zip -cf $OUT top", false],
  ["bsdtar --format zip --options zip64 -cf $OUT top", false],
  ["bsdtar -czf - top > $OUT", false],
  ["tar --format=gnu -czf $OUT .", false],
  ["tar --format=posix -cf $OUT top", false],
  ["zstd --version && tar --zstd -cf $OUT top", false],
  ["jar --create --no-manifest --file $OUT top", true],
  ["python3 -m zipfile -c $OUT top", true],
  ["python3 -m tarfile -c $OUT.tgz top && mv $OUT.tgz $OUT", false],
])("%s", async ([command, hasLocalTimes], { expect, skip }) => {
  const archive = archiveBy(command, skip);
  const { put, tree, dateOf } = await newUser();
  await put("/archive", archive);
  await holdfastOk(`extract /archive /out --time-zone ${hasLocalTimes ? "America/New_York" : "Asia/Tokyo"}`);
  expect(await tree("/out")).toEqual(localTree(source));
  for (const name of ["top", "top/empty", "top/large"]) expect(await dateOf(`/out/${name}`)).toBe(date);
});

test("a sparse file from GNU tar gets its holes back", async ({ expect, skip }) => {
  const command = "tar --version && truncate -s 1M ../holes && tar --format=posix --sparse -cf $OUT -C .. holes";
  const { put, tree } = await newUser();
  await put("/archive", archiveBy(command, skip));
  await holdfastOk("extract /archive /out");
  expect(await tree("/out")).toEqual({ holes: localTree(folder)["holes"] });
});

test.for([
  "zip -q $OUT top/large && zip -q -P secret $OUT top/zeros",
  "7zz a -tzip $OUT top/large && 7zz a -tzip -mem=AES256 -psecret $OUT top/zeros",
  "7zz a -tzip $OUT top/large && 7zz a -tzip -mm=BZip2 $OUT top/zeros",
  "tar --version && truncate -s 1M ../holes && tar --format=posix --sparse-version=0.1 -cf $OUT top/large -C .. holes",
])("an unreadable file is skipped: %s", async (command, { expect, skip }) => {
  const archive = archiveBy(command, skip);
  const { put, tree } = await newUser();
  await put("/archive", archive);
  const result = await holdfast("extract /archive /out");
  expect(result).toMatchObject({ code: 8, message: "1 file could not be extracted." });
  expect(Object.keys(await tree("/out"))).toEqual(["top", "top/large"]);
});
