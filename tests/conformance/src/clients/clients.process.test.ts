/**
 * Tests real clients against an in-memory cluster. `clients.soak.network.test.ts` tests every client against real
 * processes.
 */
import { signIn } from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ada, startHttpGateway, type HttpGateway } from "../../../../packages/gateway/src/testing/http-gateway.ts";
import { clientsByTable, davClients, s3Clients } from "./all-clients.ts";
import { readClientTable, type TableHeading } from "./client-table.ts";
import { allChecksOf, type Drive } from "./client.ts";
import { tryClient } from "./try-clients.ts";

let edge: HttpGateway;
let drive: Drive;

beforeAll(async () => {
  edge = await startHttpGateway({ chunkSizeBytes: 1024 * 1024 });
  drive = { url: edge.origin, admin: await signIn(edge.origin, ada), s3Endpoint: await edge.serveS3() };
});
afterAll(() => edge.stop());

for (const client of [...davClients, ...s3Clients]) if (client.isCostly !== true) tryClient(client, () => drive);

test.for(Object.keys(clientsByTable) as TableHeading[])(
  "the table of %s lists exactly the checks that are run",
  async (heading) => {
    const checked = clientsByTable[heading].map((client) => ({
      name: client.name,
      works: Object.keys(allChecksOf(client)).join("; "),
    }));
    expect(await readClientTable(heading)).toMatchObject(checked);
  },
);
