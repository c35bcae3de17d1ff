import { mebibyte } from "@holdfast/base";
import { expect, test } from "vitest";
import { bulkOptions, replacementOptions } from "./bulk-options.ts";

const current = {
  nodeFlags: [...bulkOptions.nodeFlags, "--cpu-prof"],
  environment: { ...bulkOptions.environment, MALLOC_ARENA_MAX: "7", HOME: "/home/ann" },
};

test("a machine with little memory replaces the standard options, and keeps the user's own", () => {
  const { nodeFlags, environment } = replacementOptions(current, 512 * mebibyte);
  expect(nodeFlags.filter((flag) => /semi-space|cpu-prof/.test(flag))).toEqual([
    "--max-semi-space-size=4",
    "--cpu-prof",
  ]);
  expect(environment).toMatchObject({ MALLOC_MMAP_THRESHOLD_: "131072", MALLOC_ARENA_MAX: "7", HOME: "/home/ann" });
  expect(environment).not.toHaveProperty("GLIBC_TUNABLES");
});

test("a machine with more than 1 GiB keeps the standard options", () => {
  expect(replacementOptions(current, 1025 * mebibyte)).toEqual(current);
});
