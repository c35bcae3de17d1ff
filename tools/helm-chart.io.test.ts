// These tests need no Helm. `npm run soak -- kubernetes` installs the chart on a real cluster.
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { environmentOf, flagOf } from "../packages/runtime/src/node/settings/settings.ts";
import { clusterSettings } from "../packages/supervisor/src/settings.ts";
import { root } from "./run-steps.ts";

const chart = path.join(root, "deploy/helm/holdfast");
const read = (file: string): string => readFileSync(path.resolve(chart, file), "utf8");
const settings = Object.entries(clusterSettings.table);

test("the chart's default image has the version of this checkout", () => {
  const { version } = JSON.parse(read(path.join(root, "package.json"))) as { readonly version: string };
  expect(read("Chart.yaml")).toContain(`\nappVersion: ${version}\n`);
});

test("by default, no two machines share a Kubernetes node", () => {
  expect(read("values.yaml")).toContain(
    "\npodAntiAffinity: required\npodAntiAffinityTopologyKey: kubernetes.io/hostname\n",
  );
});

test("by default, other pods cannot reach the ports that the machines use among themselves", () => {
  expect(read("values.yaml")).toContain("\nnetworkPolicy:\n  enabled: true\n");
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

test("every choice that YAML reads as a boolean is turned back into its word", () => {
  const booleanOf: Readonly<Record<string, boolean>> = { on: true, yes: true, off: false, no: false };
  const pairs = settings
    // The chart manages the gateway role itself.
    .filter(([key]) => key !== "gateway")
    .flatMap(([key, spec]) => (spec.type === "choice" ? spec.choices : []).map((word) => ({ key, word })))
    .filter(({ word }) => word in booleanOf)
    .map(({ key, word }) => `"${flagOf(key).slice(2)}=${booleanOf[word]}" "${word}"`);
  expect(pairs).toContain('"ocr=false" "off"');
  expect(pairs.filter((pair) => !read("templates/_helpers.tpl").includes(pair))).toEqual([]);
});

test("the schema accepts a fraction as a setting, such as trace-ratio", () => {
  expect(JSON.parse(read("values.schema.json"))).toMatchObject({
    properties: { settings: { additionalProperties: { type: expect.arrayContaining(["number"]) } } },
  });
});

test("a pod uses the flags in /data/start-once for one start only", () => {
  const folder = mkdtempSync(path.join(tmpdir(), "holdfast-chart-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = /- \|\n(.*?)\n +- holdfast\n/s.exec(read("templates/statefulset.yaml"))?.[1] ?? "";
  const local = script.replaceAll("/data/", "").replace("exec holdfast", "printf '%s|'");
  const start = (): string =>
    execFileSync("sh", ["-efc", local, "holdfast", "start", "--oidc-name=Our team"], { cwd: folder, encoding: "utf8" });
  writeFileSync(path.join(folder, "start-once"), "--recover-account ada@example.org\n");
  expect(start()).toBe("start|--oidc-name=Our team|--recover-account|ada@example.org|");
  expect(start()).toBe("start|--oidc-name=Our team|");
});
