import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { connect } from "node:net";
import { signIn, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";

/** Reads the current or the highest resident memory of a process. */
async function residentMiB(pid: number, field: "VmRSS" | "VmHWM"): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "utf8");
  return Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]) / 1024;
}

// packages/gateway/src/fs/limits/fair-transfers.test.ts shows the same limits without measuring memory.
test("600 stalled downloads through a link take at most 300 MiB, and the owner can still download", async () => {
  const cluster = await startLocalCluster();
  onTestFinished(() => cluster.destroy());
  const owner = await signIn(cluster.origin);
  const content = randomBytes(40 * 2 ** 20);
  const { entryId } = (await (await owner.put("video.bin", content)).json()) as { entryId: string };
  const created = await fetch(`${cluster.origin}/holdfast.sharing.v1.LinkService/CreateLink`, {
    method: "POST",
    headers: { Authorization: `Bearer ${owner.token}`, "Content-Type": "application/json" },
    body: JSON.stringify({ entryId }),
  });
  const { pathname } = new URL(((await created.json()) as { link: { address: string } }).link.address);
  const pid = Number(await cluster.pidOf("supervisor"));
  const beforeMiB = await residentMiB(pid, "VmRSS");
  const sockets = Array.from({ length: 600 }, () => connect(cluster.port, "127.0.0.1").on("error", () => undefined));
  onTestFinished(() => sockets.forEach((socket) => socket.destroy()));
  for (const socket of sockets) socket.write(`GET ${pathname}/download HTTP/1.1\r\nHost: a\r\n\r\n`);
  expect(content.equals(Buffer.from(await (await owner.get(BigInt(entryId))).arrayBuffer()))).toBe(true);
  await waitFor("an answer to every request", () => sockets.every(({ bytesRead }) => bytesRead > 0), 90_000);
  expect((await residentMiB(pid, "VmHWM")) - beforeMiB).toBeLessThanOrEqual(300);
}, 240_000);
