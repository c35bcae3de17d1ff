import { must } from "@holdfast/base";
import options from "./bulk-options.json" with { type: "json" };

/**
 * The Node flags and environment for a process that moves file data. This includes masters, whose log carries small files.
 * The values are stored as JSON because `tools/launch.mjs` reads it too.
 *
 * - File data is in buffers outside of V8's heap. By default V8 runs a full garbage collection after every few MB of them,
 *   which took a third of a chunkserver's CPU time. With the first two flags the buffers count towards a heap of this size
 *   (MiB) and are freed by cheap minor collections.
 * - The next two flags limit the young generation, and keep a heap from growing to four times its live data.
 * - Half a minute after a start, V8 would collect the whole heap twice, to give back about 25 MiB. With the fifth flag it
 *   shrinks only a heap that has been full.
 * - A request calls hundreds of functions, each only once. Two flags make V8 optimise them three to four times sooner.
 * - `node:ffi` (`system-calls.ts`) would warn that it may change. The version of Node is pinned.
 * - Disk operations use Node's thread pool. A master's log must not wait there behind the syncs of chunks.
 * - glibc would keep freed memory in up to eight arenas for each core, and raise its thresholds after the first password
 *   hash. Below these thresholds, buffers for chunks are still used again without page faults.
 * - Where the kernel gives transparent huge pages only on request, glibc (2.35 or newer) asks for them. A buffer is then
 *   contiguous for the disk, which made uploads of 3 MB a fifth faster.
 */
export const bulkOptions: {
  readonly nodeFlags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
} = options;

/**
 * Replaces the program of this process with `script`, run with `bulkOptions`. The process id stays the same.
 * Environment variables that are already set keep their values.
 */
export function replaceProcess(script: string, parameters: readonly string[], environment: NodeJS.ProcessEnv): never {
  const execve = must(process.execve?.bind(process), "Holdfast's servers run on POSIX systems");
  const command = [process.execPath, ...bulkOptions.nodeFlags, ...process.execArgv, script, ...parameters];
  return execve(process.execPath, command, { ...bulkOptions.environment, ...environment });
}

/**
 * Restarts this program with `bulkOptions` unless it already has them, because Node reads them only at startup. Call it
 * before anything else.
 */
export function ensureBulkOptions(): void {
  if (bulkOptions.nodeFlags.every((flag) => process.execArgv.includes(flag))) return;
  const [, script = "", ...parameters] = process.argv;
  replaceProcess(script, parameters, process.env);
}
