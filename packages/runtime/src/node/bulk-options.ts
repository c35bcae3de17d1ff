import { must } from "@holdfast/base";
import options from "./bulk-options.json" with { type: "json" };

/**
 * The Node flags and environment variables for a process that moves file data. This includes masters, because their log
 * carries small files. The values are stored in a JSON file so that `tools/launch.mjs` can read them too.
 *
 * - File data is held in buffers outside V8's heap. By default, V8 runs a full garbage collection after every few MB of
 *   these buffers, which took a third of a chunkserver's CPU time. The first two flags make the buffers count towards a
 *   heap of the given size in MiB, so that cheap minor collections free them instead.
 * - The next two flags save memory. One limits the size of the young generation, and the other stops the heap from
 *   growing to four times the size of its live data.
 * - About half a minute after startup, V8 normally runs two full garbage collections that release only about 25 MiB.
 *   The fifth flag skips them, so V8 shrinks the heap only after it has been full.
 * - A request calls hundreds of functions, but each of them only once, so V8 would be slow to optimise them. The two
 *   `--invocation-count` flags make V8 optimise them three to four times sooner.
 * - The last flag hides the warning that `node:ffi` (see `system-calls.ts`) is experimental, which does not matter
 *   because the Node version is pinned.
 * - `UV_THREADPOOL_SIZE` enlarges the thread pool that runs disk operations, so that a master's log writes do not have
 *   to wait behind chunk syncs.
 * - By default, glibc keeps freed memory in up to eight arenas for each core, and keeps even more once a password hash
 *   has used a large buffer. The `MALLOC_` variables set fixed limits instead. Chunk buffers are small enough that they
 *   are still reused without page faults.
 * - If the kernel provides transparent huge pages only on request, `GLIBC_TUNABLES` makes glibc (2.35 or newer) request
 *   them. A buffer is then contiguous in physical memory for disk transfers, which made 3 MB uploads a fifth faster.
 */
export const bulkOptions: {
  readonly nodeFlags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
} = options;

/**
 * Replaces the running program with `script`, started with `bulkOptions`. The process id stays the same, and
 * environment variables that are already set keep their values.
 */
export function replaceProcess(script: string, parameters: readonly string[], environment: NodeJS.ProcessEnv): never {
  const execve = must(process.execve?.bind(process), "Holdfast's servers run on POSIX systems");
  const command = [process.execPath, ...bulkOptions.nodeFlags, ...process.execArgv, script, ...parameters];
  return execve(process.execPath, command, { ...bulkOptions.environment, ...environment });
}

/**
 * Restarts this program with `bulkOptions`, unless those options are already in effect. A restart is needed because
 * Node reads the options only at startup. Call this function before doing anything else.
 */
export function ensureBulkOptions(): void {
  if (bulkOptions.nodeFlags.every((flag) => process.execArgv.includes(flag))) return;
  const [, script = "", ...parameters] = process.argv;
  replaceProcess(script, parameters, process.env);
}
