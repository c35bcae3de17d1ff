/** Decides which tasks a job consists of, depending on the installed programs, and where each task waits. */
import { isWorthConverting } from "../core/conversion.ts";
import type { Lane } from "../core/job-queue.ts";
import { segmentCountOf } from "../core/video-plan.ts";
import { isDocumentJob, isVideoJob, parseVideoPlan, type Task, type VideoJob, type Wanted } from "../jobs.ts";
import type { Outcome, Priority } from "../thumbnails.ts";
import type { InstalledPrograms } from "./installed-programs.ts";

/** Returns the outcome of a task, from the cache or from a worker. */
type Run = (task: Task, priority?: Priority) => Promise<Outcome>;

interface Job {
  /** The name of the file. */
  readonly name: string;
  readonly wanted: Wanted;
  readonly priority: Priority | undefined;
}

/** Runs the tasks of a job one after another, and returns the job's outcome. The errors of `run` are passed on. */
export async function runTasks(
  { name, wanted, priority }: Job,
  programs: InstalledPrograms,
  run: Run,
): Promise<Outcome> {
  if (isVideoJob(wanted))
    return (await programs.hasFfmpeg()) ? runVideoTasks(wanted, run) : { kind: "failed", reason: "needsConverter" };
  if (wanted === "ocr" && !(await programs.hasOcr())) return { kind: "none" };
  const conversion = async (): Promise<Task> => ({ wanted, converters: await programs.converters() });
  if (wanted === "pages") return run(await conversion(), priority);
  const own = await run({ wanted }, priority);
  if (own.kind === "made" || !isWorthConverting(name, wanted, own.kind === "none" ? "none" : own.reason)) return own;
  // The caller is told only once that its job has started.
  const started = typeof priority === "object" ? { onStart: () => undefined } : priority;
  const converted = await run(await conversion(), started);
  return converted.kind === "none" ? own : converted;
}

async function runVideoTasks(wanted: VideoJob, run: Run): Promise<Outcome> {
  const planned = await run({ wanted: "video" });
  if (wanted === "video" || planned.kind !== "made") return planned;
  const [plan, number] = [parseVideoPlan(planned.bytes), Number(wanted.slice("segment-".length))];
  return number < segmentCountOf(plan) ? run({ wanted, segment: { plan, number } }) : { kind: "none" };
}

/** Returns the lane of the queue in which a task waits. */
export function laneOf({ wanted, converters }: Task, priority: Priority | undefined): Lane {
  if (wanted === "ocr") return "ocr";
  if (wanted === "pages" || isVideoJob(wanted) || (converters !== undefined && priority === undefined))
    return "conversions";
  if (typeof priority === "object") return "brief";
  return priority ?? (isDocumentJob(wanted) ? "documents" : "pictures");
}
