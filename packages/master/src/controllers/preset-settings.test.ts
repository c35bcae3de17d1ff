import { expect, test } from "vitest";
import { changePreset, checkPreset, presetSettings, type PresetValues } from "./preset-settings.ts";
import { presets, type Preset } from "./presets.ts";

const unchanged = Object.fromEntries(Object.keys(presetSettings).map((key) => [key, -1])) as PresetValues;

/** All numbers of a preset with their paths. */
function numbersOf(preset: Preset): readonly (readonly [string, number])[] {
  return Object.entries(preset).flatMap(([group, value]): (readonly [string, number])[] =>
    typeof value === "number"
      ? [[group, value]]
      : Object.entries(value as Readonly<Record<string, number>>).map(([field, some]) => [`${group}.${field}`, some]),
  );
}

test.each([presets.demo, presets.production])("without settings a preset is unchanged and valid", (preset) => {
  expect(changePreset(preset, unchanged)).toEqual(preset);
  expect(checkPreset(preset)).toEqual([]);
});

test("every time and rate of a preset has a setting", () => {
  const settings = Object.keys(presetSettings) as (keyof PresetValues)[];
  const touched = settings.map((key) => {
    const changed = changePreset(presets.demo, { ...unchanged, [key]: 77 });
    const before = new Map(numbersOf(presets.demo));
    return numbersOf(changed).flatMap(([path, value]) => (value === before.get(path) ? [] : [path]));
  });
  expect(touched.every((paths) => paths.length === 1)).toBe(true);
  expect(touched.flat().toSorted()).toEqual(
    numbersOf(presets.demo)
      .map(([path]) => path)
      .toSorted(),
  );
});

test("impossible combinations are reported", () => {
  const broken = {
    ...unchanged,
    suspectAfterMs: 20_000,
    balanceMovesMax: 0,
    repairIntervalMs: 1,
    repairBytesPerSecondMax: 5,
  };
  expect(checkPreset(changePreset(presets.demo, broken))).toEqual([
    "--suspect-after-ms must not exceed --dead-after-ms",
    "intervals must be at least 10 ms",
    "limits for concurrent replicas, commands and moves must be at least 1",
    "rates must be at least 65536 bytes per second",
  ]);
});

test.each(["yieldShareMinPercent", "yieldShareStepPercent"] as const)("%s cannot be 0, which stalls copying", (key) => {
  const problemsAt = (percent: number) => checkPreset(changePreset(presets.demo, { ...unchanged, [key]: percent }));
  expect(problemsAt(0)).toEqual(["--yield-share-min-percent and --yield-share-step-percent must be at least 1"]);
  expect(problemsAt(1)).toEqual([]);
});
