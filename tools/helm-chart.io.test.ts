// These tests need no Helm. `npm run soak -- kubernetes` installs the chart on a real cluster.
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { environmentOf, flagOf } from "../packages/runtime/src/node/settings.ts";
import { clusterSettings } from "../packages/supervisor/src/settings.ts";
import { root } from "./run-steps.ts";

const chart = path.join(root, "deploy/helm/holdfast");
const read = (file: string): string => readFileSync(path.resolve(chart, file), "utf8");
const settings = Object.entries(clusterSettings.table);

test("the chart's default image has the version of this checkout", () => {
  const { version } = JSON.parse(read(path.join(root, "package.json"))) as { readonly version: string };
  expect(read("Chart.yaml")).toContain(`\nappVersion: ${version}\n`);
});

test("every variable that the chart sets is a setting, because Holdfast would ignore any other", () => {
  const templates = globSync("templates/*", { cwd: chart }).map(read).join("\n");
  const variables = new Set(templates.match(/(?<=name: )HOLDFAST_\w+/g));
  expect(variables).toContain("HOLDFAST_SEEDS");
  const known = new Set(settings.map(([key, spec]) => environmentOf(key, spec)));
  expect([...variables].filter((name) => !known.has(name))).toEqual([]);
});

test("every setting that the chart reserves for itself exists", () => {
  const list = /\$managed := list (.*) -\}\}/.exec(read("templates/_checks.tpl"))?.[1] ?? "";
  const flags = new Set(list.split(" ").map((name) => `--${name.replaceAll('"', "")}`));
  const known = new Set(settings.map(([key]) => flagOf(key)));
  expect([...flags].filter((flag) => !known.has(flag))).toEqual([]);
});
