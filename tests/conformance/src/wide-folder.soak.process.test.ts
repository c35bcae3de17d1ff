import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { type EdgeClient, readMetric, signIn, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { expect, it } from "vitest";

type Ports = Readonly<Record<string, number>>;

const masters = ["master-1", "master-2", "master-3"];
const flags = ["--chunkservers", "1", "--replication", "1"];

async function fill(client: EdgeClient, first: number, end: number): Promise<void> {
  const numbers = Array.from({ length: end - first }, (_, index) => first + index);
  await Promise.all(
    [0, 1, 2, 3].map(async (lane) => {
      for (const number of numbers.filter((each) => each % 4 === lane)) {
        const requestId = randomBytes(16).toString("hex");
        await client.drive.createFolder({ requestId, name: `folder ${number}` });
      }
    }),
  );
}

/** Lists the whole folder page by page. */
async function listAll(client: EdgeClient): Promise<readonly string[]> {
  const names: string[] = [];
  let cursor: Uint8Array = new Uint8Array();
  do {
    const page = await client.drive.listFolder({ limit: 50, cursor });
    names.push(...page.entries.map(({ name }) => name));
    cursor = page.cursor;
  } while (cursor.length > 0);
  return names;
}

it("masters that were killed and restarted list a folder with hundreds of items completely, and their tables agree", async () => {
  const cluster = await startLocalCluster({ flags });
  try {
    const client = await signIn(cluster.origin);
    await fill(client, 0, 300);
    await cluster.kill();
  } finally {
    await cluster.stop();
  }
  const again = await startLocalCluster({ dataPath: cluster.dataPath, port: cluster.port, flags });
  try {
    const client = await signIn(again.origin);
    await fill(client, 300, 500);
    const expected = Array.from({ length: 500 }, (_, number) => `folder ${number}`);
    expect(await listAll(client)).toEqual(expected);
    const middle = await client.drive.listFolder({ limit: 3, offset: 431 });
    expect([middle.entries.map(({ name }) => name), middle.totalCount]).toEqual([expected.slice(431, 434), 500]);
    const ports = JSON.parse(await readFile(path.join(again.dataPath, "run", "ports.json"), "utf8")) as Ports;
    for (const name of masters) {
      const url = `http://127.0.0.1:${ports[`${name}-health`]}/metrics`;
      const agreed = (): Promise<number> => readMetric(url, "holdfast_master_agreed_index");
      // Masters compare their state at multiples of 64; the latest comparison may not have finished.
      await waitFor(`${name} to agree with a majority`, async () => (await agreed()) >= Number(middle.index) - 128);
      expect(await readFile(path.join(again.dataPath, "run", `${name}.log`), "utf8")).not.toContain("master.state_d");
    }
  } finally {
    await again.destroy();
  }
});
