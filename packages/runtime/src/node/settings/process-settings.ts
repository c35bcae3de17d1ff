import { type ChildProcess, spawn, type StdioOptions } from "node:child_process";
import { closeSync, readFileSync } from "node:fs";
import type { Writable } from "node:stream";

/** Settings, keyed by the names of their environment variables. */
export type EnvironmentSettings = Readonly<Record<string, string | undefined>>;

export interface ProcessToSpawn {
  readonly program: string;
  readonly parameters: readonly string[];
  /** Standard input, output and error. */
  readonly stdio: Exclude<StdioOptions, string>;
  /** Variables that must be in the process's actual environment, because Node or the C library reads them. */
  readonly environment: Readonly<Record<string, string>>;
  /**
   * The settings, keyed by the names of their environment variables. They are passed through a pipe instead of the
   * environment.
   */
  readonly settings: EnvironmentSettings;
}

/**
 * The name of the environment variable that holds the file descriptor of the settings pipe. `tools/launch.mjs` uses the
 * same variable.
 */
export const descriptorName = "HOLDFAST_SETTINGS_FD";
/** The first descriptor after standard input, output and error. */
const descriptor = 3;
const isOurs = (name: string): boolean => /^(HOLDFAST|DFS|MINIO_ROOT)_/.test(name);

/**
 * Starts a Holdfast process and passes its settings through a pipe. Environment variables are not used, because the
 * settings include passwords and the environment is visible in `/proc`. The child gets its own process group, so Ctrl+C
 * reaches only the parent, which can then stop the child cleanly. If the parent dies, the child exits too (see
 * `runMain`).
 */
export function spawnWithSettings({ program, parameters, stdio, environment, settings }: ProcessToSpawn): ChildProcess {
  const inherited = Object.entries(process.env).filter(([name]) => !isOurs(name));
  const child = spawn(program, parameters, {
    stdio: [...stdio, "pipe"],
    detached: true,
    env: { ...Object.fromEntries(inherited), ...environment, [descriptorName]: String(descriptor) },
  });
  const pipe = child.stdio[descriptor] as Writable | null | undefined;
  // Ignore write errors, which occur if the child exits before reading its settings. The child's exit code then reports
  // the problem.
  pipe?.on("error", () => undefined);
  pipe?.end(JSON.stringify({ ...settings, HOLDFAST_PARENT_PID: String(process.pid) }));
  return child;
}

/**
 * Returns the settings from the environment and from the parent process. Removes Holdfast's settings from
 * `process.env`, so that child processes do not inherit them. Call it once, before anything else.
 */
export function takeSettings(): EnvironmentSettings {
  const settings: Record<string, string | undefined> = { ...process.env };
  for (const name of Object.keys(settings)) if (isOurs(name)) delete process.env[name];
  const source = settings[descriptorName];
  if (source === undefined) return settings;
  const piped = readFileSync(Number(source), "utf8");
  closeSync(Number(source));
  // The piped text is empty if the parent died before it sent the settings.
  return { ...settings, ...(piped === "" ? {} : (JSON.parse(piped) as EnvironmentSettings)) };
}
