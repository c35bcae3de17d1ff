import { fromBinary } from "@bufbuild/protobuf";
import { PrincipalSchema } from "@holdfast/proto/master/v1/principal";
import { expect, test } from "vitest";
import { callService } from "../testing/call-service.ts";
import { queryServiceOf } from "../testing/query-service-of.ts";
import { TestMaster } from "../testing/test-master.ts";
import { queryRequestOf } from "../testing/wire-principal.ts";
import { principalFromWire } from "./principal.ts";

test("a query about files that names an account but no principal is denied, not answered for the cluster", async () => {
  const master = new TestMaster();
  const { rootId } = await master.initialise();
  const ask = (principal: object | undefined) => {
    const request = queryRequestOf("getEntry", { entryId: BigInt(rootId), userId: 99n, principal });
    return callService(queryServiceOf(master), "getEntry", request);
  };
  await expect(ask(undefined)).rejects.toThrow("does not identify its sender");
  await expect(ask({})).resolves.toBeDefined();
});

test("a principal of a kind that this version does not know is denied", () => {
  const emptyMessageInField3 = Uint8Array.of(0x1a, 0);
  const wire = fromBinary(PrincipalSchema, emptyMessageInField3);
  expect(() => principalFromWire(wire, {}, () => ({}))).toThrow("does not support this kind of sender");
});
