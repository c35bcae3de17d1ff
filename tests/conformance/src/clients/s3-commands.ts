/**
 * Command-line S3 clients. Each client's checks begin with its snippet from the guide, which copies the "photos"
 * folder.
 */
import { readFile, rm, utimes } from "node:fs/promises";
import path from "node:path";
import { expect } from "vitest";
import type { Client, Workplace } from "./client.ts";
import { sdkOf } from "./s3-libraries.ts";
import { mcAnonymousChecks } from "./s3-public.ts";
import {
  condaBin,
  expectLocal,
  expectStored,
  guideSnippet,
  largeContent,
  loginOf,
  prepareS3,
  pythonBin,
  runPageSnippet,
  shell,
  smallFiles,
  storedTree,
  writeTree,
  type Tree,
} from "./s3-workplace.ts";

/** Returns a version command for programs that conda-forge builds without a version number. */
function packageVersion(name: string): Client["versionCommand"] {
  return ["sh", "-c", `cd "$0" && ls ${name}-* | cut -d . -f 1-3`, path.join(condaBin, "../conda-meta")];
}

/** Runs a snippet that copies "photos" into the Drive, and from there to "photos-back". */
const copyUpAndDown = (heading: string) => async (workplace: Workplace) => {
  const tree = { ...smallFiles, large: largeContent() };
  await writeTree(workplace, "photos", tree);
  await shell(workplace, await guideSnippet(heading));
  await expectStored(workplace, "/data/photos", tree);
  await expectLocal(workplace, "photos-back", tree);
};

/** Changes, adds and removes files in "photos", and returns the folder's new contents. */
async function changePhotos(workplace: Workplace): Promise<Tree> {
  for (const name of ["large", "a/c", "Z"]) await rm(path.join(workplace.folder, "photos", name), { recursive: true });
  const changed = { "a.txt": "other and longer than before", "new/file": "new" };
  await writeTree(workplace, "photos", changed);
  return {
    ...Object.fromEntries(Object.entries(smallFiles).filter(([name]) => !["a/c/d", "Z"].includes(name))),
    ...changed,
  };
}

/** Runs a sync command twice. The second run must print nothing, which shows that it transferred nothing. */
const syncTwice = (command: string) => async (workplace: Workplace) => {
  const tree = await changePhotos(workplace);
  // Some clients see only whole seconds in listings, and treat a local file from the same second as newer.
  for (const name of Object.keys(tree)) await utimes(path.join(workplace.folder, "photos", name), 1e9, 1e9);
  expect(await shell(workplace, command)).not.toBe("");
  expect(await shell(workplace, command)).toBe("");
  await expectStored(workplace, "/data/photos", tree);
};

/**
 * Creates a check from commands that upload "large" to "data/large" in several parts, and then move it to
 * "data/moved/large".
 */
const uploadAndMove =
  (...commands: readonly string[]) =>
  async (workplace: Workplace) => {
    const large = largeContent();
    await workplace.write("large", large);
    await shell(workplace, ...commands);
    await expectStored(workplace, "/data/moved", { large });
    expect(await workplace.stored("/data/large")).toBeUndefined();
  };

function awsCli(name: string, bin: string): Client {
  return {
    name,
    needs: [`${bin}/aws`],
    versionCommand: [`${bin}/aws`, "--version"],
    prepare: prepareS3(bin),
    checks: {
      "sync up and down": copyUpAndDown("aws"),
      "`sync --delete` twice": syncTwice("aws s3 sync --delete photos s3://data/photos"),
    },
    costlyChecks: {
      "upload a pipe, move": uploadAndMove(
        "cat large | aws s3 cp - s3://data/large",
        "aws s3 mv s3://data/large s3://data/moved/large",
      ),
      async "presigned addresses"(workplace) {
        const url = await shell(workplace, "aws s3 presign 's3://data/photos/a b'");
        expect(await (await fetch(url.trim())).text()).toBe(smallFiles["a b"]);
      },
      async "Object Lock"(workplace) {
        await shell(workplace, await guideSnippet("Create a locked bucket", "protect-backups-with-object-lock.md"));
        await shell(workplace, "aws s3 sync --delete photos s3://vault/photos", "aws s3 rm --recursive s3://vault");
        const list = "aws s3api list-object-versions --bucket vault --prefix photos/a0 --query 'Versions[0].VersionId'";
        const version = `--bucket vault --key photos/a0 --version-id ${(await shell(workplace, `${list} --output text`)).trim()}`;
        await expect(
          shell(workplace, `aws s3api delete-object ${version} --bypass-governance-retention`),
        ).rejects.toThrow("AccessDenied");
        await shell(workplace, `aws s3api get-object ${version} rescued`);
        expect(await readFile(path.join(workplace.folder, "rescued"), "utf8")).toBe(smallFiles["a0"]);
      },
      async "remove a bucket"(workplace) {
        await shell(workplace, "aws s3 rb --force s3://data");
        expect(await runPageSnippet(workplace, "aws")).toMatch(/^\S+ \S+ vault\n$/);
      },
    },
  };
}

export const awsCli1 = awsCli("aws 1", pythonBin);
export const awsCli2: Client = { ...awsCli("aws 2", condaBin), isCostly: true };

export const rcloneForS3: Client = {
  name: "rclone",
  needs: ["/usr/bin/rclone"],
  versionCommand: ["rclone", "version"],
  async prepare(workplace) {
    await prepareS3("/usr/bin")(workplace);
    // Retries would hide errors.
    Object.assign(workplace.environment, { RCLONE_RETRIES: "1", RCLONE_LOW_LEVEL_RETRIES: "1" });
    // rclone 1.60 does not start if this variable is set.
    delete workplace.environment["AWS_CA_BUNDLE"];
  },
  checks: {
    "sync up and down": copyUpAndDown("rclone"),
    "sync twice": syncTwice(
      "rclone sync -v --stats 0 photos holdfast:data/photos 2>&1 | { grep -v 'nothing to transfer' || true; }",
    ),
    async "times of files"(workplace) {
      const { entry } = await workplace.api.drive.getEntry({ path: "/data/photos/a0" });
      expect(entry?.modifiedAtMs).toBe(1_000_000_000_000n);
    },
  },
  costlyChecks: {
    "upload in parts, move": uploadAndMove(
      "rclone copy --s3-upload-cutoff 5M large holdfast:data",
      "rclone moveto --s3-copy-cutoff 5M holdfast:data/large holdfast:data/moved/large",
    ),
    async "check by MD5"(workplace) {
      expect(await runPageSnippet(workplace, "rclone")).toMatch(/ data\n$/);
      expect(await shell(workplace, "rclone check photos holdfast:data/photos")).not.toContain("could not be checked");
    },
    async "a bucket as it was before"(workplace) {
      await shell(workplace, "rclone mkdir holdfast:vault", "rclone backend versioning holdfast:vault Enabled");
      await shell(workplace, "rclone copy photos/a holdfast:vault");
      const before = new Date().toISOString();
      await shell(workplace, "rclone copyto photos/B holdfast:vault/b --ignore-times", "rclone delete holdfast:vault");
      await shell(workplace, `rclone copy --s3-version-at ${before} holdfast:vault rescued`);
      await expectLocal(workplace, "rescued", { b: "this is a/b" });
    },
    async "copy all versions"(workplace) {
      const s3 = sdkOf(workplace, { maxAttempts: 10 });
      const bodies = ["1", "2", "3", "4", "5", "6", "7", "8"];
      await Promise.all(bodies.map((Body) => s3.putObject({ Bucket: "vault", Key: "many/key", Body })));
      await shell(workplace, "rclone copy --s3-versions holdfast:vault/many all");
      expect(await shell(workplace, "cat all/* | fold -w 1 | sort -u | tr -d '\\n'")).toBe(bodies.join(""));
    },
  },
};

export const restic: Client = {
  name: "restic",
  needs: ["/usr/bin/restic"],
  versionCommand: ["restic", "version"],
  async prepare(workplace) {
    await prepareS3("/usr/bin")(workplace);
    workplace.environment["RESTIC_PASSWORD"] = "of the repository";
    await workplace.api.devices.setAppData({ entryId: await workplace.idOf("/data"), isOn: true });
  },
  checks: {
    async backup(workplace) {
      await writeTree(workplace, "photos", { ...smallFiles, large: largeContent() });
      await shell(workplace, await guideSnippet("restic"));
      workplace.environment["RESTIC_REPOSITORY"] = `s3:${loginOf(workplace).s3Endpoint}/data/restic`;
    },
    async "prune, check, restore"(workplace) {
      const tree = await changePhotos(workplace);
      await shell(workplace, "restic backup photos", "restic forget --keep-last 1 --prune");
      await shell(workplace, "restic check --read-data", "restic restore latest --target restored");
      await expectLocal(workplace, "restored/photos", tree);
      expect(Object.keys(await storedTree(workplace, "/data/restic/snapshots"))).toHaveLength(1);
    },
    async "pruning frees the space"(workplace) {
      expect((await workplace.api.drive.getUsage({})).usedBytes).toBeLessThan(100_000n);
      expect((await workplace.api.drive.listTrash({})).entries).toEqual([]);
    },
  },
  costlyChecks: {
    async "make its own bucket"(workplace) {
      await runPageSnippet(workplace, "restic");
      expect(await workplace.stored("/backups/config")).toBeDefined();
    },
  },
};

export const mc: Client = {
  name: "mc",
  isCostly: true,
  needs: [`${condaBin}/mc`],
  // Use the package's version, because the program's own version is a date.
  versionCommand: packageVersion("minio-client"),
  prepare: prepareS3(condaBin),
  checks: {
    "mirror up and down": copyUpAndDown("mc"),
    "`mirror --remove` twice": syncTwice(
      "mc mirror --json --overwrite --remove photos holdfast/data/photos | { grep target || true; }",
    ),
  },
  costlyChecks: {
    "upload a pipe, move": uploadAndMove(
      "cat large | mc pipe --part-size 5MiB holdfast/data/large",
      "mc mv holdfast/data/large holdfast/data/moved/large",
    ),
    async "`stat` of a bucket"(workplace) {
      expect(await shell(workplace, "mc stat holdfast/data")).toMatch(/Anonymous: Disabled\s+ILM: Disabled/);
    },
    async "find by metadata and tags"(workplace) {
      await shell(workplace, "mc cp --attr album=pets --tags kind=cat photos/a0 holdfast/data/described");
      for (const filter of ["--metadata album=pets", "--tags kind=cat"])
        expect((await shell(workplace, `mc find holdfast/data ${filter}`)).trim()).toBe("holdfast/data/described");
      await expect(shell(workplace, "mc admin user ls holdfast")).rejects.toThrow("does not have MinIO's admin API");
    },
    async "preserve attributes"(workplace) {
      const mirror = "mc mirror --json --preserve photos holdfast/data/preserved";
      await shell(workplace, mirror, "mc cp -a photos/a0 holdfast/data/preserved/copy");
      expect(await shell(workplace, mirror)).not.toMatch(/"target"|"error"/);
      await shell(workplace, "mc cp -a holdfast/data/preserved/copy copy", "mc rm -r --force holdfast/data/preserved");
      expect(await workplace.stored("/data/preserved/copy")).toBeUndefined();
    },
    async "versions, undo a deletion"(workplace) {
      await shell(workplace, "mc version enable holdfast/data", "mc rm holdfast/data/photos/a0");
      expect(await workplace.stored("/data/photos/a0")).toBeUndefined();
      await shell(workplace, "mc undo holdfast/data/photos/a0");
      expect(String(await workplace.stored("/data/photos/a0"))).toBe(smallFiles["a0"]);
    },
    async "`ilm`: add, list, export, import and remove rules"(workplace) {
      const add = "mc ilm rule add holdfast/data";
      await shell(
        workplace,
        `${add} --prefix tmp/ --expire-days 30`,
        `${add} --tags 'a=1&b=2' --size-gt 1MiB --expire-days 7`,
        `${add} --noncurrent-expire-days 9 --noncurrent-expire-newer 3 --expire-delete-marker`,
        "echo a | mc pipe holdfast/data/tmp/a",
      );
      expect(await shell(workplace, "mc stat holdfast/data/tmp/a")).toMatch(
        /Expiration *: .* \(lifecycle-rule-id: \w+/,
      );
      expect(await shell(workplace, "mc ilm rule ls holdfast/data")).toMatch(/Enabled.* tmp\/ .* 30 /);
      expect(await shell(workplace, `${add} --transition-days 1 --transition-tier COLD 2>&1 || true`)).toMatch(
        /transitions are not implemented/,
      );
      const exported = await shell(workplace, "mc ilm rule export holdfast/data | tee rules.json");
      await shell(
        workplace,
        "mc ilm rule rm --all --force holdfast/data",
        "mc ilm rule import holdfast/data < rules.json",
      );
      expect(await shell(workplace, "mc ilm rule export holdfast/data")).toBe(exported);
    },
    async "`ilm`: a rule expires an object"(workplace) {
      const rule = {
        ID: "a",
        Status: "Enabled",
        Filter: { Prefix: "tmp/" },
        Expiration: { Date: "2020-01-01T00:00:00Z" },
      };
      await shell(workplace, `echo '${JSON.stringify({ Rules: [rule] })}' | mc ilm rule import holdfast/data`);
      await expect.poll(() => workplace.stored("/data/tmp/a"), { timeout: 20_000 }).toBeUndefined();
      expect(await workplace.stored("/data/photos/a0")).toBeDefined();
    },
    async "remove a bucket with versions"(workplace) {
      await shell(workplace, "mc rm holdfast/data/photos/B", "mc rb --force holdfast/data");
      expect(await shell(workplace, "mc ls holdfast")).toBe("");
    },
    ...mcAnonymousChecks,
  },
};

export const s5cmd: Client = {
  name: "s5cmd",
  isCostly: true,
  needs: [`${condaBin}/s5cmd`],
  versionCommand: packageVersion("s5cmd"),
  async prepare(workplace) {
    await prepareS3(condaBin)(workplace);
    workplace.environment["S3_ENDPOINT_URL"] = loginOf(workplace).s3Endpoint;
  },
  checks: {
    "sync up and down": copyUpAndDown("s5cmd"),
    "`sync --delete` twice": syncTwice("s5cmd sync --delete photos/ s3://data/photos/"),
  },
  costlyChecks: {
    "upload in parts, move": uploadAndMove(
      "s5cmd cp --part-size 5 large s3://data/large",
      "s5cmd mv s3://data/large s3://data/moved/large",
    ),
  },
};

export const duckDb: Client = {
  name: "DuckDB",
  isCostly: true,
  needs: [`${condaBin}/duckdb`],
  versionCommand: [`${condaBin}/duckdb`, "--version"],
  prepare: prepareS3(condaBin),
  checks: {
    async "write and query Parquet, also in partitions"(workplace) {
      const { s3Endpoint, accessKeyId, secretAccessKey } = loginOf(workplace);
      const { host, protocol } = new URL(s3Endpoint);
      const { certificateFile } = workplace.drive;
      const statements = [
        "LOAD httpfs;",
        certificateFile === undefined ? "" : `SET ca_cert_file = '${certificateFile}';`,
        (await guideSnippet("DuckDB"))
          .replace("drive.example.org:9000", host)
          .replace("ACCESS_KEY_ID", accessKeyId)
          .replace("SECRET_ACCESS_KEY", secretAccessKey)
          .replace("USE_SSL true", `USE_SSL ${protocol === "https:"}`),
        "CREATE TABLE made AS SELECT range AS id, range % 4 AS part, md5(range::text) AS text FROM range(40000);",
        "COPY made TO 's3://data/parts' (FORMAT parquet, PARTITION_BY part);",
        "COPY made TO 'parts' (FORMAT parquet, PARTITION_BY part);",
        "SELECT count(*), count(made.id) FROM 's3://data/parts/*/*.parquet' LEFT JOIN made USING (id, part, text);",
      ];
      // conda-forge builds the extension itself, so it lacks DuckDB's signature.
      const words = ["-unsigned", "-bail", "-csv", "-noheader"];
      const output = await workplace.run("duckdb", words, { input: statements.join("\n") });
      expect(output.trim().split(/\r?\n/).slice(-2)).toEqual(["499500", "40000,40000"]);
      await expectLocal(workplace, "parts", await storedTree(workplace, "/data/parts"));
    },
  },
};
