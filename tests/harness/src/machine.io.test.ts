import { existsSync } from "node:fs";
import { mkdtemp } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Machine } from "./machine.ts";

async function createMachine(): Promise<Machine<string[]>> {
  const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-machine-"));
  const machine = new Machine({ name: "attic", dataPath, plan: (...command: string[]) => ({ command }) });
  onTestFinished(() => machine.wipe().then(() => machine.destroy()));
  return machine;
}

const server = ["sh", "-c", "echo Holdfast is ready; exec sleep 600"];

test("the ready line of an earlier start does not count, and a start that fails is reported with its output", async () => {
  const machine = await createMachine();
  await machine.start(...server).untilReady();
  await machine.kill();
  await expect(machine.start("sh", "-c", "echo no space >&2; exit 3").untilReady()).rejects.toThrow(
    'attic exited before it printed "Holdfast is ready". Its output was:\nno space',
  );
  expect(await machine.exited).toBe(3);
  await machine.destroy();
  expect(machine.log()).toBe("Holdfast is ready\nno space\n");
});

test("a program that does not exist is reported", async () => {
  await expect((await createMachine()).start("/nonexistent").untilReady()).rejects.toThrow("ENOENT");
});

test("a paused machine can be stopped, but cannot be started a second time", async () => {
  const machine = (await createMachine()).start(...server);
  await machine.pause();
  expect(machine.state).toBe("paused");
  expect(() => machine.start(...server)).toThrow("attic is already running.");
  expect([await machine.stop(), machine.state, existsSync(machine.dataPath)]).toEqual([143, "down", true]);
});

test("wiping a machine kills it and deletes its data", async () => {
  const machine = (await createMachine()).start(...server);
  await machine.wipe();
  expect([await machine.exited, existsSync(machine.dataPath)]).toEqual([137, false]);
});
