import { commandNamesOf } from "@holdfast/base";
import { expect, test } from "vitest";
import { clusterSettings, gatewayFlags, startHelp } from "./settings.ts";

test("the help fits into 80 columns, and its examples are valid", () => {
  const lines = startHelp(true, commandNamesOf("checkout")).split("\n");
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  const examples = lines.flatMap((line) => /^ {2}npm start -- ([^#]+)/.exec(line)?.[1]?.trim() ?? []);
  const kinds = examples.map((example) => clusterSettings.parse({ argv: example.split(" "), env: {} }).kind);
  expect(new Set(kinds)).toEqual(new Set(["values"]));
});

test("the help lists 15 settings, and the others on request", () => {
  expect(startHelp(false).match(/^ {2}--/gm)).toHaveLength(15);
  expect(startHelp(false)).toContain("--help --all");
  expect(startHelp(true).match(/^ {2}--/gm)).toHaveLength(Object.keys(clusterSettings.table).length);
});

test("an empty groups claim is passed to the gateway, whose default is not empty", () => {
  const parsed = clusterSettings.parse({ argv: ["--oidc-groups-claim", ""], env: {} });
  const flags = parsed.kind === "values" ? gatewayFlags(parsed.values, "/") : [];
  expect(flags).toContain("--oidc-groups-claim");
  expect(flags[flags.indexOf("--oidc-groups-claim") + 1]).toBe("");
  expect(flags).not.toContain("--smtp-host");
});

test("more replicas than the masters accept are refused before anything starts", () => {
  const kindFor = (count: string) => clusterSettings.parse({ argv: ["--replication", count], env: {} }).kind;
  expect(kindFor("9")).toBe("values");
  expect(kindFor("10")).toBe("problems");
});
