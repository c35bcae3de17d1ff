import { secondMs, splitAddress, trashRetentionMsByPreset, type PresetChoice, type PresetName } from "@holdfast/base";
import { listMachines, listNodes, machineOfNode, readTuning, type Tuning } from "@holdfast/domain/cluster";
import { clusterTable } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { changePreset, type PresetValues } from "./preset-settings.ts";
import { presets, type Preset } from "./presets.ts";

/** The settings of a master that select and adjust its preset. */
export interface PresetConfig {
  readonly preset: PresetChoice;
  /** The settings that override individual values in the active preset. */
  readonly presetValues?: PresetValues;
  /** Replaces whole sections of the preset. Only simulations use this. */
  readonly presetChanges?: Partial<Preset>;
}

/** The delays and rates that currently apply. */
export interface PresetInForce extends Preset {
  readonly name: PresetName;
  /** Whether an administrator chose the preset. If not, the preset depends on the number of machines. */
  readonly isChosen: boolean;
  readonly trashRetentionMs: number;
  /** The values that would apply without the tuning that administrators have stored in the log. */
  readonly untuned: Tuning;
}

/**
 * Returns the preset that an administrator chose. If none was chosen, `demo` applies only while the cluster has a
 * single machine, because with several machines its short delays would trigger a repair at every reboot. Tuning values
 * stored in the log override the preset. A stored value of 0 means "not set".
 */
export function presetInForce(config: PresetConfig, tables: TableReader): PresetInForce {
  const { preset: choice, presetValues, presetChanges } = config;
  const name = choice === "auto" ? presetForMachines(tables) : choice;
  const preset: Preset = {
    ...(presetValues === undefined ? presets[name] : changePreset(presets[name], presetValues)),
    ...presetChanges,
  };
  const { repair, balance } = preset;
  const tuning = readTuning(tables);
  return {
    ...preset,
    repair: {
      ...repair,
      delayMs: tuning.repairDelayMs || repair.delayMs,
      giveUpAfterMs: repair.giveUpAfterMs + slowQueueMs(preset, tuning, tables),
      bytesPerSecondMax: tuning.repairBytesPerSecond || repair.bytesPerSecondMax,
    },
    balance: { ...balance, bytesPerSecondMax: tuning.balanceBytesPerSecond || balance.bytesPerSecondMax },
    untuned: {
      repairDelayMs: repair.delayMs,
      repairBytesPerSecond: repair.bytesPerSecondMax,
      balanceBytesPerSecond: balance.bytesPerSecondMax,
    },
    name,
    isChosen: choice !== "auto",
    trashRetentionMs: trashRetentionMsByPreset[name],
  };
}

/**
 * Returns how long a copy may have to wait at its target node because an administrator has lowered a rate limit. The
 * result is 0 if no limit was lowered. The estimate assumes the worst case, in which the node's shared queue for repair
 * and balancing is full and copying is throttled in favour of readers.
 */
function slowQueueMs({ repair, balance, yield: { shareMin } }: Preset, tuning: Tuning, tables: TableReader): number {
  const queueMs = (chunkCount: number, tunedRate: number, presetRate: number): number => {
    if (tunedRate === 0 || tunedRate >= presetRate) return 0;
    const bytes = chunkCount * (tables.get(clusterTable, [])?.chunkSizeBytes ?? 0);
    return Math.ceil((secondMs * bytes) / (tunedRate * shareMin));
  };
  return (
    queueMs(repair.inPerTargetMax * repair.commandsPerPullMax, tuning.repairBytesPerSecond, repair.bytesPerSecondMax) +
    queueMs(balance.inPerTargetMax, tuning.balanceBytesPerSecond, balance.bytesPerSecondMax)
  );
}

/** Chooses the preset by the number of machines. The host of a manually started node counts as a machine. */
function presetForMachines(tables: TableReader): PresetName {
  const machines = listMachines(tables);
  const owners = listNodes(tables).map((node) => machineOfNode(machines, node) ?? splitAddress(node.address).host);
  return new Set([...machines, ...owners]).size > 1 ? "production" : "demo";
}
