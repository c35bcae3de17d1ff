/**
 * Checks which programs update a local copy after a rewind. The section "Update your other copies after a rewind" in
 * docs/how-to/recover-from-ransomware.md reports these results.
 */
import { existsSync } from "node:fs";
import path from "node:path";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import {
  type EdgeClient,
  type LocalMachine,
  signIn,
  smallestCluster,
  startLocalCluster,
  waitFor,
} from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Drive, Workplace } from "../clients/client.ts";
import { condaBin, prepareS3, pythonBin, shell } from "../clients/s3-workplace.ts";
import { configureRclone } from "../clients/webdav-commands.ts";
import { differingPaths, localHashes, storedHashes, takeDate, untilRewound } from "./rewinds.ts";

/** Each file is damaged in its own way. A replaced file is deleted and created again, so it returns from the trash. */
const names = ["other-size", "replaced", "same-size", "swapped-1", "swapped-2"] as const;
const sameSize = names.filter((name) => name !== "other-size");

const [rclone, aws, mc, s5cmd] = ["/usr/bin/rclone", `${pythonBin}/aws`, `${condaBin}/mc`, `${condaBin}/s5cmd`];

/** Each row has a program, its arguments, and the files that stay damaged in the copy. */
const rows: readonly (readonly [program: string, words: string, damaged: readonly string[]])[] = [
  [rclone, "sync drive:data copy", []],
  [rclone, "sync s3:data copy", []],
  [rclone, "bisync --force drive:data copy", []],
  [rclone, "copy --update drive:data copy", ["other-size", "replaced", "same-size", "swapped-1"]],
  [rclone, "sync plain:data copy", sameSize],
  [rclone, "sync --ignore-times plain:data copy", []],
  [aws, "s3 sync --delete s3://data copy", sameSize],
  [aws, "s3 sync --delete --exact-timestamps s3://data copy", []],
  [mc, "mirror --overwrite --remove holdfast/data copy", []],
  [s5cmd, "sync --delete 's3://data/*' copy/", []],
];

let cluster: LocalMachine;
let drive: Drive;

beforeAll(async () => {
  cluster = await startLocalCluster({ flags: smallestCluster });
  drive = { url: cluster.origin, admin: await signIn(cluster.origin), s3Endpoint: cluster.s3Endpoint };
});
afterAll(() => cluster.destroy());

for (const [program, words, damaged] of rows)
  test.skipIf(!existsSync(program))(`${path.basename(program)} ${words}`, async ({ onTestFinished }) => {
    const workplace = await Workplace.open(drive);
    onTestFinished(() => workplace.close());
    await configure(workplace);
    const { api } = workplace;
    const folderId = await workplace.idOf("/data");
    const copyDown = async (more = ""): Promise<string[]> => {
      await untilNextSecond();
      await shell(workplace, "mkdir -p copy", `${program} ${words} ${more}`);
      await untilNextSecond();
      return differingPaths(await localHashes(path.join(workplace.folder, "copy")), await storedHashes(api, folderId));
    };
    const put = putInto(api, folderId);
    for (const [day, name] of [...names, "untouched"].entries())
      await put(name, `good ${name}`, BigInt(Date.UTC(2020, 0, 1 + day)));
    expect(await copyDown(words.startsWith("bisync") ? "--resync" : "")).toEqual([]);
    const [good, fromMs] = [await storedHashes(api, folderId), await takeDate(api)];
    await damage(workplace, put);
    // Some programs would miss a part of the damage too, so the copy starts again with all of it.
    await shell(workplace, "rm -r copy");
    expect(await copyDown(words.startsWith("bisync") ? "--resync" : "")).toEqual([]);
    await untilRewound(api, (await api.rewinds.startRewind({ terms: { entryId: folderId, fromMs } })).rewindId);
    expect(await copyDown()).toEqual(damaged);
    expect(await storedHashes(api, folderId)).toEqual(good);
  });

async function configure(workplace: Workplace): Promise<void> {
  await prepareS3("/usr/bin")(workplace);
  await configureRclone(workplace);
  const { environment, api, davUrl, appPassword } = workplace;
  const { AWS_ACCESS_KEY_ID: keyId, AWS_SECRET_ACCESS_KEY: secret } = environment;
  environment["MC_HOST_holdfast"] = cluster.s3Endpoint.replace("//", `//${keyId}:${secret}@`);
  environment["S3_ENDPOINT_URL"] = cluster.s3Endpoint;
  await shell(
    workplace,
    `rclone config create plain webdav url=${davUrl} vendor=other user=${api.email} pass=${appPassword} --obscure`,
    `rclone config create s3 s3 provider=Other env_auth=true endpoint=${cluster.s3Endpoint}`,
  );
}

function putInto({ drive }: EdgeClient, parentId: bigint) {
  return async (name: string, text: string, modifiedAtMs = BigInt(Date.now())): Promise<void> => {
    const file = { parentId, name, modifiedAtMs, content: Buffer.from(text), conflict: ConflictPolicy.REPLACE };
    expect((await drive.putFiles({ files: [file] })).results[0]?.error).toBeUndefined();
  };
}

async function damage(workplace: Workplace, put: ReturnType<typeof putInto>): Promise<void> {
  const { drive } = workplace.api;
  await drive.trashEntry({ entryId: await workplace.idOf("/data/replaced") });
  for (const name of ["replaced", "same-size"]) await put(name, `evil ${name}`);
  await put("other-size", "evil");
  for (const [from, to] of [
    ["swapped-1", "spare"],
    ["swapped-2", "swapped-1"],
    ["spare", "swapped-2"],
  ] as const)
    await drive.moveEntry({ entryId: await workplace.idOf(`/data/${from}`), targetName: to });
}

/** The programs compare times in whole seconds. */
function untilNextSecond(): Promise<void> {
  const nextMs = Math.ceil(Date.now() / 1000) * 1000;
  return waitFor("the next second", () => Date.now() > nextMs);
}
