import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { must } from "@holdfast/base";
import { expect, it, onTestFinished } from "vitest";
import { lowerPriority } from "./spawn-worker.ts";
import { requireStarted } from "./started-process.ts";

it.runIf(process.platform === "linux")("sets the out-of-memory score even if the priority is refused", async () => {
  const child = spawn("sleep", ["60"], { detached: true });
  onTestFinished(() => void child.kill());
  const pid = must(child.pid, "the process has started");
  const invalidNiceness = 100;

  await lowerPriority(pid, invalidNiceness);

  expect(await readFile(`/proc/${pid}/oom_score_adj`, "utf8")).toBe("1000\n");
});

it("throws for a process that Node reports as failed only in a later event", () => {
  expect(() => requireStarted(spawn("/nonexistent/program"))).toThrow("could not create a process");
});
