import { must } from "@holdfast/base";
import options from "./bulk-options.json" with { type: "json" };
import { readMemoryLimit } from "./memory-limit.ts";
import { descriptorName } from "./settings/process-settings.ts";

export interface BulkOptions {
  readonly nodeFlags: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * The Node flags and environment variables for a process that moves file data. This includes masters, because their log
 * carries small files. The values are stored in a JSON file so that `tools/launch.mjs` can read them too.
 *
 * - File data is held in buffers outside V8's heap. By default, V8 runs a full garbage collection after every few MB of
 *   these buffers, which took a third of a chunkserver's CPU time. The first two flags make the buffers count towards a
 *   heap of the given size in MiB, so that cheap minor collections free them instead.
 * - The semi-space sizes limit the young generation. With a smaller minimum, an idle server would collect it twice a
 *   second. `--heap-growing-percent` stops the heap from growing to four times the size of its live data.
 * - V8's memory reducer shrinks an idle heap, but also discards optimised code. It is turned off, because
 *   `process-memory.ts` releases memory instead. That module needs `--expose-gc`. Without
 *   `--no-flush-bytecode`, these collections would discard the bytecode of request handlers while the server is idle.
 * - A request calls hundreds of functions, but each of them only once. The first `--invocation-count` flag makes V8's
 *   fast compiler (Maglev) optimise them four times sooner than usual. The second flag reserves the slow compiler
 *   (Turbofan) for functions that are called ten times as often as usual. Compiling all the others with it took a
 *   third of the processor time of the first 10,000 requests, and made them hardly any faster.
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
export const bulkOptions: BulkOptions = options;

/**
 * Returns the options that suit this much memory. With `bulkOptions`, a busy server holds about 350 MiB, which would
 * leave a small machine no room for previews. With 1 GiB or less, garbage is therefore collected sooner, and freed
 * buffers go straight back to the kernel, at the cost of more CPU time.
 */
function bulkOptionsFor(limitBytes: number): BulkOptions {
  return limitBytes <= options.littleMemory.limitBytesMax ? options.littleMemory : bulkOptions;
}

/**
 * Returns the options for a process that replaces one that was started with `current`. Flags and variables that the
 * user has set are kept, and those that came from `bulkOptions` are replaced.
 */
export function replacementOptions(
  current: { readonly nodeFlags: readonly string[]; readonly environment: NodeJS.ProcessEnv },
  limitBytes: number,
): typeof current {
  const wanted = bulkOptionsFor(limitBytes);
  const ownFlags = current.nodeFlags.filter((flag) => !bulkOptions.nodeFlags.includes(flag));
  const ownVariables = Object.entries(current.environment).filter(
    ([name, value]) => bulkOptions.environment[name] !== value,
  );
  return {
    nodeFlags: [...wanted.nodeFlags, ...ownFlags],
    environment: { ...wanted.environment, ...Object.fromEntries(ownVariables) },
  };
}

/** Replaces the running program with `script`, started with `replacementOptions`. The process id stays the same. */
export function replaceProcess(script: string, parameters: readonly string[], environment: NodeJS.ProcessEnv): never {
  const execve = must(process.execve?.bind(process), "Holdfast's servers run on POSIX systems");
  const next = replacementOptions({ nodeFlags: process.execArgv, environment }, readMemoryLimit().limitBytes);
  return execve(process.execPath, [process.execPath, ...next.nodeFlags, script, ...parameters], next.environment);
}

/**
 * Restarts this program with the options that suit this machine, unless they are already in effect. A restart is needed
 * because Node reads the options only at startup. Call this function before doing anything else.
 */
export function ensureBulkOptions(): void {
  // A restart would close the pipe with the settings, so a parent that uses one chooses the options itself.
  if (process.env[descriptorName] !== undefined) return;
  if (bulkOptionsFor(readMemoryLimit().limitBytes).nodeFlags.every((flag) => process.execArgv.includes(flag))) return;
  const [, script = "", ...parameters] = process.argv;
  replaceProcess(script, parameters, process.env);
}
