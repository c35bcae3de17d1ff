import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { vi } from "vitest";
import { requireCommand } from "../../../packages/cli/src/find-command.ts";
import { recordedContext, type RecordedContext } from "../../../packages/cli/src/testing/recorded-context.ts";
import type { EdgeClient } from "./edge-client.ts";

/**
 * Calls a `holdfast` command as a function in a user's session, which saves the half second that a process would cost.
 * Returns the command's output, or throws its error. Calls must not overlap, because they set environment variables.
 * Use `CommandLine` to test pipes, signals and exit codes.
 */
export async function callCommand(
  { origin, token }: Pick<EdgeClient, "origin" | "token">,
  ...words: readonly string[]
): Promise<RecordedContext> {
  const profileFolder = await mkdtemp(path.join(tmpdir(), "holdfast-profile-"));
  const variables = Object.entries({ HOLDFAST_SERVER: origin, HOLDFAST_TOKEN: token, XDG_CONFIG_HOME: profileFolder });
  const previous = { ...process.env };
  for (const [name, value] of variables) vi.stubEnv(name, value);
  try {
    const context = recordedContext();
    const { command, rest } = requireCommand(words);
    await command.run(rest, context);
    return context;
  } finally {
    for (const [name] of variables) vi.stubEnv(name, previous[name]);
    await rm(profileFolder, { recursive: true });
  }
}
