import { expect, test } from "vitest";
import { callService } from "../testing/call-service.ts";
import { queryServiceOf } from "../testing/query-service-of.ts";
import { TestMaster } from "../testing/test-master.ts";
import { queryRequestOf } from "../testing/wire-principal.ts";

test("a query about files that names an account but no principal is denied, not answered for the cluster", async () => {
  const master = new TestMaster();
  const { rootId } = await master.initialise();
  const ask = (principal: object | undefined) => {
    const request = queryRequestOf("getEntry", { entryId: BigInt(rootId), userId: 99n, principal });
    return callService(queryServiceOf(master), "getEntry", request);
  };
  await expect(ask(undefined)).rejects.toThrow("does not say who sends it");
  await expect(ask({})).resolves.toBeDefined();
});
