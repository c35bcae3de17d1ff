import { expect, test } from "vitest";
import { RestoreObserver } from "./restore-observer.ts";

test("another machine takes over a restore only if the copying machine is silent or cannot continue", () => {
  let nowMs = 0;
  const observer = new RestoreObserver({ monotonicMs: () => nowMs });
  const copierAfter = (machineName: string, trouble = "") => {
    observer.note({ machineName, trouble, bytesPerSecond: 0 });
    return observer.copier()?.machineName;
  };
  expect([copierAfter(""), copierAfter("a"), copierAfter("b")]).toEqual([undefined, "a", "a"]);
  expect([copierAfter("a", "no disk"), copierAfter("b", "no key"), copierAfter("b")]).toEqual(["a", "a", "b"]);
  nowMs += 30_001;
  expect([copierAfter(""), copierAfter("a", "no disk")]).toEqual([undefined, "a"]);
});
