/** Real backup tools copy a snapshot while its files keep changing. */
import { existsSync } from "node:fs";
import { chmod } from "node:fs/promises";
import path from "node:path";
import { useSharedCluster } from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";
import { Workplace } from "./client.ts";
import { expectLocal, guideSnippet, largeContent, pythonBin, shell, smallFiles, type Tree } from "./s3-workplace.ts";

const cliMain = path.resolve(import.meta.dirname, "../../../../packages/cli/src/main.ts");
/** The folder "many" is large enough to need an index of its keys. */
const manyNames = Array.from({ length: 300 }, (_, number) => `many/file ${number}`);
const tree: Tree = {
  ...smallFiles,
  ...Object.fromEntries(manyNames.map((name) => [name, name])),
  large: largeContent(),
};

/** Creates an account whose folder "/data" holds `tree`, and puts a signed-in `holdfast` command on the search path. */
async function prepare() {
  const cluster = await useSharedCluster();
  const workplace = await Workplace.open({ url: cluster.origin, admin: cluster.admin });
  onTestFinished(() => workplace.close());
  const { api, environment, folder, davUrl, appPassword } = workplace;
  await chmod(await workplace.write("bin/holdfast", `#!/bin/sh\nexec ${process.execPath} ${cliMain} "$@"\n`), 0o755);
  Object.assign(environment, {
    PATH: `${folder}/bin:${pythonBin}:${environment["PATH"]}`,
    HOLDFAST_SERVER: cluster.origin,
    HOLDFAST_TOKEN: api.token,
    SERVER: cluster.origin,
    EMAIL: (await api.session.whoAmI({})).account?.email,
    RESTIC_REPOSITORY: "repository",
    RESTIC_PASSWORD: "password",
  });
  for (const [name, content] of Object.entries(tree)) await workplace.write(`data/${name}`, content);
  await shell(workplace, "holdfast put -r data /");
  const send = async (method: string, name: string, more: { body?: string; to?: string } = {}) => {
    const headers = { Authorization: `Bearer ${appPassword}`, Destination: encodeURI(`${davUrl}${more.to}`) };
    const response = await fetch(encodeURI(`${davUrl}${name}`), { method, headers, body: more.body ?? null });
    expect([response.ok, await response.text()]).toEqual([true, ""]);
  };
  return { workplace, send };
}

/** Runs a script. As soon as its credential exists, files are replaced, renamed, deleted and added until it ends. */
async function runWhileChanging({ workplace, send }: Awaited<ReturnType<typeof prepare>>, script: string) {
  const state = { isRunning: true };
  const running = shell(workplace, script).finally(() => (state.isRunning = false));
  const change = async () => {
    const isPinned = async () =>
      (await workplace.api.security.listAppPasswords({})).appPasswords.some((one) => one.pinnedAtMs !== undefined);
    while (state.isRunning && !(await isPinned()));
    await send("MOVE", "data/a", { to: "moved" });
    await send("PUT", "data/large", { body: "replaced" });
    let count = 0;
    for (; state.isRunning; count++) {
      const name = manyNames.at(-1 - count);
      await send("PUT", "data/B", { body: `save ${count}` });
      await send("PUT", `data/many/new ${count}`, { body: "new" });
      if (name === undefined) continue;
      await send("PUT", `data/${name}`, { body: name.toUpperCase() });
      await send(count % 2 === 0 ? "MOVE" : "DELETE", `data/${name}`, { to: `data/${name}.locked` });
    }
    return count;
  };
  const [, roundCount] = await Promise.all([running, change()]);
  expect(roundCount).toBeGreaterThan(3);
}

const guide = (heading: string) => guideSnippet(heading, "rewind-a-folder.md");
const webDavPassword = "export RCLONE_WEBDAV_PASS=$(holdfast app-password create rclone --at now | rclone obscure -)";

test.for<[name: string, needed: string, scriptOf: () => string | Promise<string>]>([
  ["aws s3 sync, as in the guide", `${pythonBin}/aws`, () => guide("Back up a point-in-time view")],
  [
    "rclone through S3",
    "/usr/bin/rclone",
    () => `export $(holdfast s3 key create rclone --at now)
      rclone sync :s3:data backup --s3-provider Other --s3-env-auth --s3-endpoint "$AWS_ENDPOINT_URL" --s3-list-chunk 50`,
  ],
  [
    "rclone through WebDAV",
    "/usr/bin/rclone",
    () => `${webDavPassword}\nrclone sync :webdav:data backup --webdav-url "$SERVER/dav/" --webdav-user "$EMAIL"`,
  ],
  [
    "rclone through Nextcloud's WebDAV",
    "/usr/bin/rclone",
    () => `${webDavPassword}
      rclone sync :webdav:data backup --webdav-url "$SERVER/remote.php/dav/files/$EMAIL" --webdav-vendor nextcloud --webdav-user "$EMAIL"`,
  ],
  [
    "holdfast get",
    cliMain,
    () => `export HOLDFAST_TOKEN=$(holdfast app-password create get --at now)
      mkdir got && holdfast get -r /data got && mv got/data backup`,
  ],
  [
    "rclone and restic, as in the guide",
    "/usr/bin/restic",
    async () => `restic init
      ${await guide("Back up a point-in-time view with restic")}
      restic restore latest --target restored && mv restored/copy backup`,
  ],
])("%s copies exactly the snapshot", { timeout: 240_000 }, async ([, needed, scriptOf], { skip }) => {
  if (!existsSync(needed)) skip(`${needed} is missing`);
  const prepared = await prepare();
  await runWhileChanging(prepared, await scriptOf());
  await expectLocal(prepared.workplace, "backup", tree);
});
