import { expect, test } from "vitest";
import { Semaphore } from "./semaphore.ts";

test("a mutex runs tasks one at a time in the order of the calls, and continues after an error", async () => {
  const mutex = new Semaphore(1);
  const steps: string[] = [];
  const task = (name: string) => async (): Promise<string> => {
    steps.push(`${name} starts`);
    await Promise.resolve();
    steps.push(`${name} ends`);
    if (name === "a") throw new Error("a failed");
    return name;
  };
  const results = await Promise.allSettled(["a", "b", "c"].map((name) => mutex.run(task(name))));
  expect(steps).toEqual(["a starts", "a ends", "b starts", "b ends", "c starts", "c ends"]);
  expect(results).toMatchObject([{ status: "rejected" }, { value: "b" }, { value: "c" }]);
});
