import { JobState } from "./gen/holdfast/offsite/v1/model_pb.ts";

/** Whether an off-site job is waiting or running. */
export function isOpen({ state }: { readonly state: JobState }): boolean {
  return state === JobState.WAITING || state === JobState.RUNNING;
}
