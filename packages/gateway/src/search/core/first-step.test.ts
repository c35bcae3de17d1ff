import { expect, test } from "vitest";
import { firstStepOf } from "./first-step.ts";

test("files that people have named are read, even with digits and dots in the name, but application data files are not", () => {
  const texts = ["README", "Chapter 1", "notes2024", "2026-03-04", "Letter to Mr. Smith", "syslog.1", "solver.f90"];
  const data = ["a94a8fe5ccb19ba61c4c0873", "0b55cee6-4f1d-4c3e-9a7b-0123456789ab", "000017", "0.12.3", "disk.bin"];
  expect([...texts, ...data].filter((name) => firstStepOf(name, 1000) === "text")).toEqual(texts);
});
