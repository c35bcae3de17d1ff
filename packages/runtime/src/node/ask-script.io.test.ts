import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { HoldfastError } from "@holdfast/base";
import { expect, onTestFinished, test } from "vitest";
import { askScript } from "./ask-script.ts";

test("a script receives its input, and never mistakes a failed input for a complete one", async () => {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-script-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const script = path.join(folder, "echo.mjs");
  await writeFile(script, "process.send({ value: String(await process.stdin.toArray()) }, () => process.exit());");
  async function* input(failure?: Error): AsyncGenerator<Uint8Array> {
    yield Buffer.from("rows");
    if (failure !== undefined) throw failure;
  }
  expect(await askScript(script, [], { input: input() })).toBe("rows");
  const damage = new HoldfastError("dataLoss", "The rest is damaged.");
  await expect(askScript(script, [], { input: input(damage) })).rejects.toBe(damage);
});
