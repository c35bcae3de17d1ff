import { isHoldfastError } from "@holdfast/base";
import { stepBudget, type TableReader } from "@holdfast/domain/store";
import { entryTable } from "@holdfast/domain/tree";
import { createMemoryStore } from "@holdfast/runtime/sim";
import { withPlanted } from "@holdfast/tests-defects";
import { beforeAll, describe, expect, inject, it } from "vitest";
import { FullAccount, sendEveryCommand, sendEveryQuery, storeAccount, type RunStep } from "../testing/limits/index.ts";
import { TestMaster } from "../testing/test-master.ts";
import { RowMap } from "./row-map.ts";

const withinBudget: RunStep = (name, _meter, step) => {
  try {
    return step();
  } catch (error) {
    throw isHoldfastError(error, "tooLarge") ? new Error(`${name} exceeds the budget`, { cause: error }) : error;
  }
};

describe("on an account that reaches all limits", () => {
  const store = new RowMap(createMemoryStore());
  let account: FullAccount;
  beforeAll(async () => {
    account = new FullAccount(inject("isSoak") ? 1 : 0.01);
    await storeAccount(account, store);
  });

  it("no command or controller exceeds the budget of a step", () => {
    expect(sendEveryCommand(account, store, withinBudget).size).toBeGreaterThan(85);
  });

  it("no query exceeds the budget of a step", async () => {
    expect((await sendEveryQuery(account, store, withinBudget)).size).toBeGreaterThan(80);
  });
});

it("notices if lifecycle rules can be nested without a limit", () =>
  withPlanted("nestedRulesAreUnlimited", async () => {
    const [account, store] = [new FullAccount(0.001), new RowMap(createMemoryStore())];
    await storeAccount(account, store);
    await expect(sendEveryQuery(account, store, withinBudget)).rejects.toThrow(/getLifecycle .* exceeds the budget/);
  }));

it("stops and refuses a decision that reads without end, even if its rows are cached", async () => {
  const master = new TestMaster();
  const decide = (tables: TableReader): never => {
    for (let count = 0; count < 100 * stepBudget; count++) tables.get(entryTable, [1]);
    throw new Error("The decision was not stopped.");
  };
  await expect(master.handler.submit({ actor: "user:1", budget: stepBudget, decide })).rejects.toMatchObject({
    kind: "tooLarge",
  });
  await master.initialise();
});
