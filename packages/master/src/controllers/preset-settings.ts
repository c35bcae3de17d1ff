import { dayMs } from "@holdfast/base";
import type { Preset } from "./presets.ts";

interface PresetSetting {
  readonly type: "integer";
  readonly unit: string;
  readonly min: number;
  readonly max: number;
  readonly default: number;
  readonly help: string;
}

/** The default of these settings: use the preset's value. */
const fromPreset = -1;

function setting(unit: string, max: number, help: string): PresetSetting {
  return { type: "integer", unit, min: fromPreset, max, default: fromPreset, help: `${help} -1 = as the preset says.` };
}

/** The settings that override the preset's times and rates. */
export const presetSettings = {
  suspectAfterMs: setting("ms", dayMs, "A node that is silent for so long is suspect."),
  deadAfterMs: setting("ms", dayMs, "A node that is silent for so long is dead."),
  garbageIntervalMs: setting("ms", dayMs, "Pause between two checks for chunks that nobody needs."),
  expiryIntervalMs: setting("ms", dayMs, "Pause between two checks for uploads and sessions that are over."),
  purgeIntervalMs: setting("ms", dayMs, "Pause between two steps of purging, copying folders, or thinning versions."),
  repairIntervalMs: setting("ms", dayMs, "Pause between two checks of the replicas."),
  repairDelayMs: setting(
    "ms",
    30 * dayMs,
    "A chunk with two or more replicas left is short for so long before it is copied.",
  ),
  repairExtraGraceMs: setting("ms", 30 * dayMs, "A chunk has too many replicas for so long before one is removed."),
  repairInPerTargetMax: setting("replicas", 64, "Replicas that one node fetches at once."),
  repairOutPerSourceMax: setting("replicas", 64, "Replicas that one node gives at once."),
  repairOrdersPerPullMax: setting("orders", 64, "Commands out for each of those."),
  repairResendAfterMs: setting("ms", dayMs, "A command that nobody answered is sent again."),
  repairGiveUpAfterMs: setting("ms", dayMs, "A replica that was not made goes to another node."),
  repairVanishedPercent: setting("percent", 100, "So many of the nodes gone together stop automatic repair."),
  repairVanishedWindowMs: setting("ms", dayMs, "What together means."),
  repairBytesPerSecondMax: setting("bytes/s", 2 ** 40, "Bytes a second that one node fetches for repair and drain."),
  balanceIntervalMs: setting("ms", dayMs, "Pause between two checks of how full the nodes are."),
  balanceCapacityPercent: setting("percent", 100, "Unequal by so much of its capacity, a node is balanced ..."),
  balanceFairSharePercent: setting("percent", 1000, "... or by so much of its fair share, whichever is more."),
  balanceMovesMax: setting("moves", 1024, "Moves under way at once, in all."),
  balanceInPerTargetMax: setting("moves", 64, "Moves under way to one node."),
  balanceOutPerSourceMax: setting("moves", 64, "Moves under way from one node."),
  balanceBytesPerSecondMax: setting("bytes/s", 2 ** 40, "Bytes a second that one node fetches for balance."),
  yieldSlowdownPercent: setting(
    "percent",
    10_000,
    "Readers may wait so much of what they wait at rest before copying slows down.",
  ),
  yieldBearableTenthMs: setting("0.1 ms", 1_000_000, "Waits below this are never too long."),
  yieldShareMinPercent: setting("percent", 100, "Copying never gets less than this part of its rate."),
  yieldShareStepPercent: setting("percent", 100, "The part that comes back a second."),
  grayFactorPercent: setting("percent", 10_000, "A node so much slower than the median of the others is gray ..."),
  grayOverFactorPercent: setting("percent", 10_000, "... until it is below this."),
  grayWriteTenthMs: setting("0.1 ms", 1_000_000, "Writes faster than this are never slow."),
  grayReadTenthMs: setting("0.1 ms", 1_000_000, "Reads faster than this are never slow."),
  grayAfterMs: setting("ms", dayMs, "Slow for so long makes a node gray."),
  grayOverAfterMs: setting("ms", dayMs, "Fast for so long ends it."),
  flapsMin: setting("times", 100, "A node that went down so often, each time within ten minutes, is held back."),
  flapHoldMsMin: setting("ms", dayMs, "It gets new replicas last for so long, doubled with every further time ..."),
  flapHoldMsMax: setting("ms", dayMs, "... and at most this."),
  breaksMin: setting("times", 32, "A node whose stream broke so often within five minutes is held back, too."),
  breakHoldMs: setting("ms", dayMs, "For so long after the last time."),
} as const;

export type PresetValues = { readonly [K in keyof typeof presetSettings]: number };

/** Applies the settings to a preset. */
export function changePreset(preset: Preset, values: PresetValues): Preset {
  const pick = (value: number, unset: number, scale = 1): number => (value === fromPreset ? unset : value * scale);
  const { liveness, warning, repair, balance } = preset;
  const percent = 0.01;
  return {
    liveness: {
      suspectAfterMs: pick(values.suspectAfterMs, liveness.suspectAfterMs),
      deadAfterMs: pick(values.deadAfterMs, liveness.deadAfterMs),
    },
    warning: {
      slowFactor: pick(values.grayFactorPercent, warning.slowFactor, percent),
      fineFactor: pick(values.grayOverFactorPercent, warning.fineFactor, percent),
      writeFloorTenthMs: pick(values.grayWriteTenthMs, warning.writeFloorTenthMs),
      readFloorTenthMs: pick(values.grayReadTenthMs, warning.readFloorTenthMs),
      slowForMs: pick(values.grayAfterMs, warning.slowForMs),
      fineForMs: pick(values.grayOverAfterMs, warning.fineForMs),
      flapsMin: pick(values.flapsMin, warning.flapsMin),
      flapHoldMsMin: pick(values.flapHoldMsMin, warning.flapHoldMsMin),
      flapHoldMsMax: pick(values.flapHoldMsMax, warning.flapHoldMsMax),
      breaksMin: pick(values.breaksMin, warning.breaksMin),
      breakHoldMs: pick(values.breakHoldMs, warning.breakHoldMs),
    },
    garbageIntervalMs: pick(values.garbageIntervalMs, preset.garbageIntervalMs),
    expiryIntervalMs: pick(values.expiryIntervalMs, preset.expiryIntervalMs),
    purgeIntervalMs: pick(values.purgeIntervalMs, preset.purgeIntervalMs),
    repair: {
      intervalMs: pick(values.repairIntervalMs, repair.intervalMs),
      delayMs: pick(values.repairDelayMs, repair.delayMs),
      extraGraceMs: pick(values.repairExtraGraceMs, repair.extraGraceMs),
      inPerTargetMax: pick(values.repairInPerTargetMax, repair.inPerTargetMax),
      outPerSourceMax: pick(values.repairOutPerSourceMax, repair.outPerSourceMax),
      commandsPerPullMax: pick(values.repairOrdersPerPullMax, repair.commandsPerPullMax),
      resendAfterMs: pick(values.repairResendAfterMs, repair.resendAfterMs),
      giveUpAfterMs: pick(values.repairGiveUpAfterMs, repair.giveUpAfterMs),
      vanishedShareMax: pick(values.repairVanishedPercent, repair.vanishedShareMax, percent),
      vanishedWindowMs: pick(values.repairVanishedWindowMs, repair.vanishedWindowMs),
      bytesPerSecondMax: pick(values.repairBytesPerSecondMax, repair.bytesPerSecondMax),
    },
    balance: {
      intervalMs: pick(values.balanceIntervalMs, balance.intervalMs),
      toleranceOfCapacity: pick(values.balanceCapacityPercent, balance.toleranceOfCapacity, percent),
      toleranceOfFairShare: pick(values.balanceFairSharePercent, balance.toleranceOfFairShare, percent),
      movesMax: pick(values.balanceMovesMax, balance.movesMax),
      inPerTargetMax: pick(values.balanceInPerTargetMax, balance.inPerTargetMax),
      outPerSourceMax: pick(values.balanceOutPerSourceMax, balance.outPerSourceMax),
      bytesPerSecondMax: pick(values.balanceBytesPerSecondMax, balance.bytesPerSecondMax),
    },
    yield: {
      slowdownMax: pick(values.yieldSlowdownPercent, preset.yield.slowdownMax, percent),
      bearableTenthMs: pick(values.yieldBearableTenthMs, preset.yield.bearableTenthMs),
      shareMin: pick(values.yieldShareMinPercent, preset.yield.shareMin, percent),
      shareStep: pick(values.yieldShareStepPercent, preset.yield.shareStep, percent),
    },
  };
}

/** Returns a message for each rule that the preset's values violate. */
export function checkPreset(preset: Preset): readonly string[] {
  const { liveness, repair, balance } = preset;
  const problems: string[] = [];
  if (liveness.suspectAfterMs > liveness.deadAfterMs)
    problems.push("--suspect-after-ms is not more than --dead-after-ms");
  if (preset.warning.fineFactor > preset.warning.slowFactor)
    problems.push("--gray-over-factor-percent is not more than --gray-factor-percent");
  const intervals = [preset.garbageIntervalMs, preset.expiryIntervalMs, preset.purgeIntervalMs];
  if ([...intervals, repair.intervalMs, balance.intervalMs].some((intervalMs) => intervalMs < 10))
    problems.push("an interval is at least 10 ms");
  const counts = [repair.inPerTargetMax, repair.outPerSourceMax, repair.commandsPerPullMax];
  if ([...counts, balance.movesMax, balance.inPerTargetMax, balance.outPerSourceMax].some((count) => count < 1))
    problems.push("a number of replicas, commands or moves at once is at least 1");
  if (Math.min(repair.bytesPerSecondMax, balance.bytesPerSecondMax) < 65_536)
    problems.push("a rate is at least 65536 bytes a second");
  return problems;
}
