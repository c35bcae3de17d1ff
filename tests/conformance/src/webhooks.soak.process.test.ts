import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { json } from "node:stream/consumers";
import { promisify } from "node:util";
import {
  freePort,
  separateProcesses,
  signIn,
  smallestCluster,
  startLocalCluster,
  testUser,
  waitFor,
} from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";
import { Workplace } from "./clients/client.ts";
import { openTofu, tofu } from "./clients/s3-settings.ts";
import { condaBin, guideSnippet } from "./clients/s3-workplace.ts";

const mcPath = path.join(condaBin, "mc");
const cliPath = path.resolve(import.meta.dirname, "../../../packages/cli/src/main.ts");
const hasMc = existsSync(mcPath);
if (!hasMc) process.stdout.write("skipped: webhooks with `mc event` need mc (.ci/install-s3-clients)\n");

const names = Array.from({ length: 20 }, (_, number) => `${number}.jpg`);
const arn = "arn:minio:sqs::primary:webhook";

async function prepare() {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-webhooks-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const cluster = await startLocalCluster({
    flags: [...separateProcesses, "--chunkservers", "1", "--replication", "1"],
    environment: { MINIO_ROOT_USER: "minioadmin", MINIO_ROOT_PASSWORD: "minioadmin", MINIO_DEFAULT_BUCKETS: "photos" },
  });
  onTestFinished(() => cluster.destroy());
  const env = {
    HOME: folder,
    PATH: process.env["PATH"],
    MC_HOST_s3: `http://minioadmin:minioadmin@127.0.0.1:${cluster.s3Port}`,
  };
  const run = async (program: string, words: readonly string[], input = "") => {
    const running = promisify(execFile)(program, words, { env, cwd: folder });
    running.child.stdin?.end(input);
    return (await running).stdout;
  };
  const holdfast = (line: string, input = "") => run(process.execPath, [cliPath, ...line.split(" ")], input);
  await holdfast(`login --server ${cluster.origin} --email ${testUser.email} --password-stdin`, testUser.password);
  await mkdir(path.join(folder, "new"));
  for (const name of [...names, "skipped.txt"]) await writeFile(path.join(folder, "new", name), name);
  return { cluster, holdfast, mc: (line: string) => run(mcPath, line.split(" ")) };
}

test.skipIf(!hasMc)(
  "`mc event` subscribes, and no event is lost with the leader and the sender",
  { timeout: 400_000 },
  async () => {
    const { cluster, holdfast, mc } = await prepare();
    const { masters } = JSON.parse(await holdfast("admin status --json")) as {
      masters: Record<"name" | "role", string>[];
    };
    const victims = [masters.find(({ role }) => role === "leader")?.name ?? "", "gateway-1"];
    const accepted = new Set<string>();
    const receiver = createServer((request, response) => {
      void json(request).then(async (body) => {
        const { EventName, Key } = body as Record<string, string>;
        // The request during which both are killed is not accepted, so its event has to be sent again.
        if (accepted.size === names.length + 5 && victims.length > 0)
          await Promise.all(victims.splice(0).map((name) => cluster.killRole(name)));
        else accepted.add(`${EventName} ${Key}`);
        return response.end();
      });
    }).listen(await freePort(), "127.0.0.1");
    onTestFinished(() => receiver.close().closeAllConnections());
    await new Promise((resolve) => receiver.once("listening", resolve));
    await holdfast(`admin webhook add primary http://127.0.0.1:${(receiver.address() as { port: number }).port}`);

    await expect(mc(`event add s3/photos ${arn}`)).rejects.toThrow("--event put,delete");
    await mc(`event add s3/photos ${arn} --event put,delete --suffix .jpg`);
    expect(await mc("event ls s3/photos")).toMatch(
      /primary:webhook\s+s3:ObjectCreated:\*,s3:ObjectRemoved:\*.*suffix=".jpg"/,
    );
    await mc("cp --recursive new s3/photos");
    await holdfast("rm -r /photos/new");
    const expected = ["Created:Put", "Removed:Delete"].flatMap((type) =>
      names.map((name) => `s3:Object${type} photos/new/${name}`),
    );
    await waitFor("all events", () => accepted.size >= expected.length, 180_000);
    expect([[...accepted].toSorted(), victims]).toEqual([expected.toSorted(), []]);

    expect(await holdfast("admin webhook test primary")).toContain("accepted the test event");
    expect(await holdfast("admin webhook ls")).toMatch(/primary\s+http\S+\s+0\s+0 .* ok/);
    await mc(`event rm s3/photos ${arn} --event put,delete --suffix .jpg`);
    expect(await mc("event ls s3/photos")).toBe("");
  },
);

const hasTofu = openTofu.needs.every((file) => existsSync(file));
if (!hasTofu) process.stdout.write("skipped: webhooks with Terraform need OpenTofu (.ci/install-s3-clients --soak)\n");

test.skipIf(!hasTofu)("the guide's Terraform resource is applied without drift", { timeout: 400_000 }, async () => {
  const cluster = await startLocalCluster({ flags: smallestCluster });
  onTestFinished(() => cluster.destroy());
  const admin = await signIn(cluster.origin);
  const workplace = await Workplace.open({ url: cluster.origin, admin, s3Endpoint: cluster.s3Endpoint });
  onTestFinished(() => workplace.close());
  await admin.webhooks.setDestination({ name: "primary", url: "http://127.0.0.1:9", isNew: true, isForEveryone: true });
  await workplace.api.drive.createFolder({ parentId: workplace.api.rootId, name: "photos" });
  await openTofu.prepare?.(workplace);
  await workplace.write("webhook.tf", await guideSnippet("Subscribe with Terraform", "send-webhooks.md"));
  const run = (words: string) => tofu(workplace, `${words} -target=aws_s3_bucket_notification.photos`);
  expect(await run("apply -auto-approve")).toContain("1 added");
  expect(await run("plan")).toContain("No changes.");
  expect(await run("destroy -auto-approve")).toContain("1 destroyed");
});
