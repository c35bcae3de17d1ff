import { randomBytes } from "node:crypto";
import path from "node:path";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { SessionService } from "@holdfast/proto/drive/v1/drive";
import { type GetOverviewResponse, OverviewService } from "@holdfast/proto/machines/v1/machines";
import { type EdgeClient, freePorts, signIn, testUser, waitFor } from "@holdfast/tests-conformance";
import { expect, onTestFinished, test } from "vitest";
import { containersMissing } from "./cluster/container-driver.ts";
import { hasCommand, runCommand } from "./cluster/run-command.ts";

const folder = path.resolve(import.meta.dirname, "../../../compose");
const image = "holdfast:compose";
const program = (await hasCommand(["docker", "compose", "version"])) ? ["docker", "compose"] : ["docker-compose"];
const missing =
  (await containersMissing()) ?? ((await hasCommand([...program, "version"])) ? undefined : "needs Docker Compose");
if (missing !== undefined) process.stdout.write(`skipped: the try-out cluster of compose/ ${missing}\n`);

/** Waits until the Admin overview meets a condition. Calls fail while a gateway starts or during an election. */
async function untilShown(
  { origin, token }: EdgeClient,
  what: string,
  condition: (overview: GetOverviewResponse) => boolean,
): Promise<GetOverviewResponse> {
  const client = createClient(OverviewService, createConnectTransport({ baseUrl: origin, httpVersion: "1.1" }));
  const options = { headers: { Authorization: `Bearer ${token}` } };
  let overview: GetOverviewResponse | undefined;
  await waitFor(what, async () => {
    overview = await client.getOverview({ withStatus: true }, options).catch(() => undefined);
    return overview !== undefined && condition(overview);
  });
  return overview as GetOverviewResponse;
}

function isRepaired({ status }: GetOverviewResponse): boolean {
  return status?.chunks !== undefined && status.chunks.total > 0n && status.chunks.under + status.chunks.missing === 0n;
}

function isAllWell(overview: GetOverviewResponse): boolean {
  const { machines, problems, tolerance } = overview;
  const liveCount = machines.filter(({ liveness }) => liveness === "live").length;
  return liveCount === 7 && problems.length === 0 && tolerance?.canLoseAny === true && isRepaired(overview);
}

function isDead(name: string, { problems }: GetOverviewResponse): boolean {
  return problems.some(({ title }) => title === `${name} is offline`);
}

test.skipIf(missing !== undefined)("the steps of compose/README.md", { timeout: 900_000 }, async () => {
  const [port, secondPort, s3Port, secondS3Port] = await freePorts(4);
  const compose = (words: string): Promise<string> =>
    runCommand([
      ...["env", `HOLDFAST_IMAGE=${image}`, `HOLDFAST_PORT=${port}`, `HOLDFAST_SECOND_PORT=${secondPort}`],
      ...[`HOLDFAST_S3_PORT=${s3Port}`, `HOLDFAST_SECOND_S3_PORT=${secondS3Port}`],
      ...[...program, "--project-directory", folder, "--project-name", `hf${process.pid}x0`, ...words.split(" ")],
    ]);
  await runCommand([path.join(folder, "make-image.sh"), image]);
  onTestFinished(async () => void (await compose("down --volumes --timeout 0")), 120_000);
  await compose("up --detach");
  const link = new URL(/http\S+token=\S+/.exec(await compose("run --rm welcome"))?.[0] ?? "");
  const sessions = createClient(SessionService, createConnectTransport({ baseUrl: link.origin, httpVersion: "1.1" }));
  await sessions.setUp({ ...testUser, token: link.searchParams.get("token") ?? "" });
  const [first, second] = [await signIn(link.origin), await signIn(`http://127.0.0.1:${secondPort}`)];
  await untilShown(first, "all containers", ({ machines }) => machines.length === 7);

  const files = new Map<string, Buffer>();
  const writeAndReadAll = async (client: EdgeClient, sizeBytes = 100_000): Promise<void> => {
    const [name, bytes] = [`file-${files.size}`, randomBytes(sizeBytes)];
    expect((await client.put(name, bytes)).status).toBe(201);
    files.set(name, bytes);
    for (const [known, content] of files) {
      const { entry } = await client.drive.getEntry({ path: `/${known}` });
      expect(content.equals(new Uint8Array(await (await client.get(entry?.entryId ?? 0n)).arrayBuffer()))).toBe(true);
    }
  };
  await writeAndReadAll(first, 20_000_000);
  const { status } = await untilShown(first, "a sound cluster", isAllWell);

  const fullest = status?.nodes.toSorted((left, right) => Number(right.chunkCount - left.chunkCount))[0]?.name ?? "";
  await compose(`kill ${fullest}`);
  await untilShown(
    first,
    "a dead node that lacks replicas",
    (overview) => isDead(fullest, overview) && !isRepaired(overview),
  );
  await untilShown(first, "their repair", (overview) => isDead(fullest, overview) && isRepaired(overview));
  await writeAndReadAll(first);
  await compose(`start ${fullest}`);
  const { machines } = await untilShown(first, "the node's return", isAllWell);

  const leader = machines.find(({ masterRole }) => masterRole === "leader")?.name ?? "";
  await compose(`kill ${leader}`);
  await untilShown(first, "a dead master, by another leader", (overview) => isDead(leader, overview));
  await writeAndReadAll(first);
  await compose(`start ${leader}`);
  await untilShown(first, "the master's return", isAllWell);

  let offered: string | null = null;
  await first.drive.getUsage({}, { onHeader: (header) => (offered = header.get("Holdfast-Gateways")) });
  expect(offered).toBe(`${first.origin} ${second.origin}`);
  await compose("kill gateway-1");
  await writeAndReadAll(second);

  await compose("down");
  await compose("up --detach");
  await untilShown(first, "the same cluster in new containers", isAllWell);
  await writeAndReadAll(first);
  // No setup link is printed, because an account already exists.
  expect(await compose("run --rm welcome")).toMatch(/^Holdfast is ready: /);
});
