/** The names under which times and rates of the cluster's automatic work are set. */
export const presetNames = ["demo", "production", "test"] as const;

export type PresetName = (typeof presetNames)[number];

/** The values of `--preset`. With "auto" the leader chooses: demo while the cluster is one machine, then production. */
export const presetChoices = ["auto", ...presetNames] as const;

export type PresetChoice = (typeof presetChoices)[number];

/** How long nodes keep trimmed replicas. */
export const trashRetentionMsByPreset: Readonly<Record<PresetName, number>> = {
  demo: 600_000,
  production: 86_400_000,
  test: 600_000,
};
