/** Real clients against the cluster in memory. `clients.soak.network.test.ts` has all of them, on real processes. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { ada, startHttpGateway, type HttpGateway } from "../../../../packages/gateway/src/testing/http-gateway.ts";
import { signIn } from "../edge-client.ts";
import { allClients } from "./all-clients.ts";
import { readClientTable } from "./client-table.ts";
import type { Drive } from "./client.ts";
import { tryClient } from "./try-clients.ts";

let edge: HttpGateway;
let drive: Drive;

beforeAll(async () => {
  edge = await startHttpGateway({ chunkSizeBytes: 1024 * 1024 });
  drive = { url: edge.origin, admin: await signIn(edge.origin, ada) };
});
afterAll(() => edge.stop());

for (const client of allClients) if (client.isCostly !== true) tryClient(client, () => drive);

test("the guide's table says what is checked, and nothing else", async () => {
  const checked = allClients.map(({ name, checks }) => ({ name, works: Object.keys(checks).join("; ") }));
  expect(await readClientTable()).toMatchObject(checked);
});
