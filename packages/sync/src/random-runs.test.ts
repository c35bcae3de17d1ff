/** Runs the engine on two simulated computers, while users change both disks and the server between any two calls. */
import { HoldfastError, ignoreHoldfastError } from "@holdfast/base";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, inject, test } from "vitest";
import { textOf, type Item, type MemoryTree } from "./testing/memory-tree.ts";
import { SimulatedComputer, SimulatedServer } from "./testing/simulated-computer.ts";

const seedCount = inject("isSoak") ? 20_000 : 400;
const seeds = Array.from({ length: seedCount }, (_none, number) => (inject("seed") - 1) * seedCount + number);

/** Random users, who remember which of their texts nobody has overwritten or deleted. */
class Users {
  readonly keptTexts = new Set<string>();
  readonly #fraction: () => number;
  #textCount = 0;

  constructor(seed: number) {
    const { random } = createSimWorld(seed);
    this.#fraction = () => random.fraction();
  }

  chance(probability: number): boolean {
    return this.#fraction() < probability;
  }

  pick<T>(choices: readonly T[]): T | undefined {
    return choices[Math.floor(this.#fraction() * choices.length)];
  }

  act(tree: MemoryTree): void {
    const items = tree.list().map(([, item]) => item);
    const [item, other] = [this.pick(items), this.pick(items)];
    const folder = this.pick([tree.root, ...items.filter(({ children }) => children !== undefined)]);
    const name = this.pick(["a", "b", "c", "d"]) ?? "";
    const file = item?.children === undefined ? item : undefined;
    const actions = [
      () => tree.create(folder, name),
      () => this.#write((text) => tree.create(folder, name, text)),
      () => this.#write((text) => tree.create(folder, name, text)),
      () => file && this.#write((text) => tree.write(this.#giveUp(tree, file), text)),
      () => item && tree.move(item, folder, name),
      () => item && tree.move(item, folder, item.name),
      () => item && this.chance(0.5) && tree.remove(this.#giveUp(tree, item)),
      () => file && this.#saveByRenaming(tree, file),
      () => item && other && swap(tree, item, other),
    ];
    try {
      this.pick(actions)?.();
    } catch (error) {
      ignoreHoldfastError(error);
    }
  }

  #saveByRenaming(tree: MemoryTree, file: Item): void {
    const { parent, name } = file;
    tree.remove(this.#giveUp(tree, file));
    this.#write((text) => tree.create(parent, name, text));
  }

  #write(store: (text: string) => unknown): void {
    const text = `text ${++this.#textCount}`;
    store(text);
    this.keptTexts.add(text);
  }

  #giveUp(tree: MemoryTree, item: Item): Item {
    for (const one of [item, ...tree.list(item).map(([, below]) => below)]) this.keptTexts.delete(textOf(one) ?? "");
    return item;
  }
}

function swap(tree: MemoryTree, one: Item, other: Item): void {
  const [first, second] = [{ ...one }, { ...other }];
  tree.move(one, tree.root, "swapped");
  tree.move(other, first.parent, first.name);
  tree.move(one, second.parent, second.name);
}

async function syncAll(computers: readonly SimulatedComputer[]): Promise<void> {
  for (let round = 0; round < 4; round++)
    for (const computer of computers) {
      // The time for a stuck item's next attempt passes.
      await computer.runPass(3_600_000);
      await computer.sync();
    }
}

test("with changes everywhere, lost answers and crashes, all sides end equal and no text is lost", async () => {
  for (const seed of seeds) {
    const [server, users] = [new SimulatedServer(), new Users(seed)];
    const computers = [new SimulatedComputer(server), new SimulatedComputer(server, { ignoresCase: true })];
    const rate = users.pick([0, 0.01, 0.05]) ?? 0;
    for (const computer of computers) {
      computer.answer = "confirm";
      computer.onCall = (port) => {
        if (users.chance(rate)) users.act(port === "server" && users.chance(0.5) ? server : computer.disk);
        if (port === "server" && users.chance(rate / 2)) throw new HoldfastError("unavailable", "The answer was lost.");
      };
    }
    for (let step = 0; step < 25; step++) {
      const computer = users.pick(computers);
      if (computer === undefined) continue;
      while (users.chance(0.75)) users.act(users.chance(0.2) ? server : computer.disk);
      if (users.chance(0.1)) computer.restart({ losesState: users.chance(0.1) });
      if (users.chance(0.01)) server.epoch++;
      await computer.runPass(users.pick([0, 3000])).catch((error: unknown) => {
        ignoreHoldfastError(error);
        computer.restart();
      });
    }
    for (const computer of computers) computer.onCall = () => undefined;
    await syncAll(computers);
    const changeCount = server.changeCount;
    for (const computer of computers) {
      expect({ seed, ...(await computer.sync()) }).toMatchObject({ seed, isUpToDate: true });
      expect({ seed, files: computer.disk.snapshot() }).toEqual({ seed, files: server.snapshot() });
    }
    const texts = new Set(Object.values(server.snapshot()));
    expect({ seed, lost: [...users.keptTexts].filter((text) => !texts.has(text)) }).toEqual({ seed, lost: [] });
    expect(server.changeCount).toBe(changeCount);
  }
});

test("the changes of one side reach the others exactly, without a conflict", async () => {
  for (const seed of seeds) {
    const [server, users] = [new SimulatedServer(), new Users(seed)];
    const [one, other] = [new SimulatedComputer(server), new SimulatedComputer(server)];
    [one.answer, other.answer] = ["confirm", "confirm"];
    for (let round = 0; round < 4; round++) {
      const tree = users.pick([one.disk, server]) ?? server;
      while (users.chance(0.9)) users.act(tree);
      const files = tree.snapshot();
      for (const computer of [one, other]) await computer.sync();
      for (const side of [one.disk, server, other.disk])
        expect({ seed, files: side.snapshot() }).toEqual({ seed, files });
    }
  }
});
