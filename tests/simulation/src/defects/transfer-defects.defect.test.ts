import { isHoldfastError } from "@holdfast/base";
import { startLocalHash, type StartHash } from "@holdfast/runtime/hashes";
import { withPlanted } from "@holdfast/tests-defects";
import { expect, it } from "vitest";
import { once } from "../../../../packages/gateway/src/fs/limits/incoming-bytes.ts";
import { startSimulatedGateway } from "../../../../packages/gateway/src/testing/simulated-gateway.ts";

/** Hashes the original data, and then damages it before it is sent. */
const damagingHash: StartHash = (algorithm) => {
  const hash = startLocalHash(algorithm);
  return {
    update(steps) {
      const digests = hash.update(steps.map((step) => step.slice() as typeof step));
      for (const step of steps) if (typeof step !== "string") step.fill(1, 0, 1);
      return digests;
    },
    close: () => hash.close(),
  };
};

it("nodes that skip the CRC-32 acknowledge data that was damaged after it was hashed", async () => {
  const machine = {
    disk: { open: () => Promise.reject(new Error("No node runs on this machine.")) },
    hasAddress: async () => false,
    startHash: damagingHash,
  };
  const { gateway, scope, settle, signIn } = await startSimulatedGateway({}, { machine });
  const { caller } = await signIn();
  const upload = () =>
    settle(
      gateway
        .files(caller, scope())
        .write({ parent: { path: "/" }, name: "a" }, { source: once(new Uint8Array(9000)) }),
    ).then(
      () => "acknowledged",
      (error: unknown) => (isHoldfastError(error) ? error.message : error),
    );
  expect(await upload()).toContain("does not match its CRC-32");
  expect(await withPlanted("crcUnchecked", upload)).toBe("acknowledged");
});
