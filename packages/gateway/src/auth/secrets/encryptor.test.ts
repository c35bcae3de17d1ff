import { encodeUtf8 } from "@holdfast/base";
import { expect, test } from "vitest";
import { startSimulatedGateway } from "../../testing/simulated-gateway.ts";
import { createEncryptor } from "./encryptor.ts";

test("every gateway can decrypt a ciphertext, but only for its purpose and only if it is intact", async () => {
  const { masters, process, settle } = await startSimulatedGateway();
  const { signal } = new AbortController();
  const [one, other] = [createEncryptor(masters, process.random), createEncryptor(masters, process.random)];
  const clear = encodeUtf8("JBSWY3DPEHPK3PXP");
  const ciphertext = await settle(one.encrypt("seed", clear, signal));
  expect(ciphertext.length).toBe(clear.length + 32);
  expect(await settle(one.encrypt("seed", clear, signal))).not.toEqual(ciphertext);
  expect(await settle(other.decrypt("seed", ciphertext, signal))).toEqual(clear);
  await expect(settle(other.decrypt("code", ciphertext, signal))).rejects.toMatchObject({ kind: "precondition" });
  for (const at of [0, 5, 20, ciphertext.length - 1]) {
    const damaged = ciphertext.slice();
    damaged[at] = (damaged[at] ?? 0) ^ 1;
    await expect(settle(other.decrypt("seed", damaged, signal))).rejects.toMatchObject({ kind: "precondition" });
  }
  await expect(settle(other.decrypt("seed", ciphertext.subarray(0, 20), signal))).rejects.toMatchObject({
    kind: "precondition",
  });
  const macs = [["12", "3"], ["1", "23"], ["123"]].map((parts) => settle(one.mac("code", parts, signal)));
  expect(new Set((await Promise.all(macs)).map(String)).size).toBe(3);
});
