import { create } from "@bufbuild/protobuf";
import { GetSealingKeysResponseSchema } from "@holdfast/proto/master/v1/sign_in";
import { expect, test } from "vitest";
import { startSimulatedGateway } from "../../testing/simulated-gateway.ts";
import { ownsDevice } from "./device-token.ts";
import { createEncryptor } from "./encryptor.ts";

test("a device token does not prevent a sign-in if the cluster has no secret", async () => {
  const { masters, process } = await startSimulatedGateway();
  const queries = { ...masters.queries, getSealingKeys: async () => create(GetSealingKeysResponseSchema) };
  const encryptor = createEncryptor({ queries }, process.random);
  const browser = { email: "ada@example.org", deviceToken: `${"0".repeat(32)}.${"0".repeat(64)}` };
  expect(await ownsDevice({ encryptor }, browser, new AbortController().signal)).toBe(false);
});
