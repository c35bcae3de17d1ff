import { createSimWorld, type SimMachine, type SimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { DataDirectories } from "./data-directories.ts";
import { openHighestTerm, type HighestTerm } from "./highest-term.ts";

interface Node {
  readonly world: SimWorld;
  readonly machine: SimMachine;
  readonly term: HighestTerm;
}

async function start(world: SimWorld): Promise<Node> {
  const machine = world.machine("node");
  const { disk } = machine.startProcess();
  await world.settle(disk.makeDirectory("/data"), 1000);
  return { world, machine, term: await world.settle(openHighestTerm(new DataDirectories(disk, ["/data"])), 1000) };
}

function startAnew({ world, machine }: Node): Promise<Node> {
  machine.powerCut();
  machine.disk.foreignBytes = 0;
  return start(world);
}

function fill({ disk }: SimMachine): void {
  disk.foreignBytes = disk.capacityBytes;
}

test("an observed term is durable, and lower terms are refused from then on", async () => {
  const node = await start(createSimWorld(1));
  expect(await node.world.settle(node.term.observe(7), 1000)).toBe(true);
  expect(await node.world.settle(node.term.observe(6), 1000)).toBe(false);
  const later = await startAnew(node);
  expect(later.term.term).toBe(7);
  expect(await later.world.settle(later.term.observe(6), 1000)).toBe(false);
});

test("on a full disk a later term overwrites the earlier one in place", async () => {
  const node = await start(createSimWorld(2));
  await node.world.settle(node.term.observe(9), 1000);
  fill(node.machine);
  expect(await node.world.settle(node.term.observe(10), 1000)).toBe(true);
  expect((await startAnew(node)).term.term).toBe(10);
});

test("a term that could not be saved on a full disk is accepted only after a later attempt saves it", async () => {
  const node = await start(createSimWorld(3));
  fill(node.machine);
  const refusals = [node.term.observe(4), node.term.observe(4), node.term.observe(5)].map((asked) =>
    asked.catch(String),
  );
  expect(await node.world.settle(Promise.all(refusals), 1000)).toEqual(Array(3).fill(expect.stringContaining("full")));
  await expect(node.world.settle(node.term.observe(5), 1000)).rejects.toMatchObject({ kind: "noSpace" });
  node.machine.disk.foreignBytes = 0;
  expect(await node.world.settle(node.term.observe(4), 1000)).toBe(false);
  expect(await node.world.settle(node.term.observe(5), 1000)).toBe(true);
  expect((await startAnew(node)).term.term).toBe(5);
});

test.each([
  ["a digit of the term", '"term":2', '"term":6'],
  ["its format", '"formatVersion":1', '"formatVersion":3'],
  ["a brace", "{", "["],
])("damage in %s of the file does not make the node reject leaders", async (_, sound, damaged) => {
  const node = await start(createSimWorld(4));
  await node.world.settle(node.term.observe(2), 1000);
  const directories = new DataDirectories(node.machine.startProcess().disk, ["/data"]);
  const [found] = await node.world.settle(directories.read("term.json"), 1000);
  await node.world.settle(directories.write("term.json", found?.text.replace(sound, damaged) ?? ""), 1000);
  const later = await startAnew(node);
  expect(await later.world.settle(later.term.observe(3), 1000)).toBe(true);
});
