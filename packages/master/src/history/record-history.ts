import type { Network } from "@holdfast/rpc";
import type { Timers } from "@holdfast/runtime";
import type { ProjectionsStateMachine } from "../application/state-machine.ts";
import type { Leadership } from "../observed/leadership.ts";
import { CommandRate } from "./command-rate.ts";
import { RecentHistory } from "./recent-history.ts";
import { takeSample, type SampleOptions } from "./take-sample.ts";

export interface HistoryOptions extends Omit<SampleOptions, "commandsPerSecond"> {
  readonly stateMachine: Pick<ProjectionsStateMachine, "onApplied">;
  readonly leadership: Leadership;
  readonly timers: Timers;
  readonly network: Network;
}

/** Creates the history of this master. Call `start` to begin. */
export function recordHistory(options: HistoryOptions): RecentHistory {
  const { stateMachine, leadership, timers, network, clock } = options;
  const commands = new CommandRate(clock);
  stateMachine.onApplied((batch) => commands.note(batch));
  const sample = (): ReturnType<typeof takeSample> =>
    takeSample({ ...options, commandsPerSecond: () => commands.perSecond() });
  return new RecentHistory({ timers, network, leadership, sample });
}
