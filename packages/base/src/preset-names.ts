import { dayMs, minuteMs } from "./time/durations.ts";

/** A preset sets the delays and rates of the cluster's automatic maintenance. */
export const presetNames = ["demo", "production", "test"] as const;

export type PresetName = (typeof presetNames)[number];

/**
 * The values of `--preset`. With "auto", the leader chooses the preset: it uses "demo" while the cluster consists of
 * one machine, and "production" after that.
 */
export const presetChoices = ["auto", ...presetNames] as const;

export type PresetChoice = (typeof presetChoices)[number];

/** How long nodes keep trimmed replicas. */
export const trashRetentionMsByPreset: Readonly<Record<PresetName, number>> = {
  demo: 10 * minuteMs,
  production: dayMs,
  test: 10 * minuteMs,
};
