import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { repository } from "./drivers/driver.ts";

export interface CommandResult {
  readonly code: number;
  readonly stdout: Buffer;
  readonly stderr: string;
  /** Parses the output of `--json`. */
  json<T>(): T;
}

export interface RunOptions {
  readonly input?: string | Buffer;
  readonly environment?: Record<string, string>;
  /** Runs as another user, which needs root. */
  readonly userId?: number;
  readonly folder?: string;
  /** A command that replaces itself with `holdfast`, for example to enter a network namespace. */
  readonly wrapper?: readonly string[];
  /** A checkout of another version to run instead of this one. */
  readonly checkout?: string;
  /** When this promise settles, the command receives SIGINT, as with Ctrl+C. */
  readonly interrupt?: Promise<void>;
  /** When this promise settles, the command receives SIGKILL. */
  readonly kill?: Promise<void>;
  /** Closes the command's standard output early, as `| head` would. */
  readonly isOutputClosed?: boolean;
}

/** Runs `holdfast` commands with a separate profile folder. */
export class CommandLine {
  readonly #profileFolder: string;

  constructor(profileFolder: string) {
    this.#profileFolder = profileFolder;
  }

  /** The token of the session that `login` started. */
  async token(): Promise<string> {
    const file = path.join(this.#profileFolder, "holdfast", "profile.json");
    return (JSON.parse(await readFile(file, "utf8")) as { readonly token: string }).token;
  }

  run(words: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
    return new Promise((resolve, reject) => {
      const main = path.join(options.checkout ?? repository, "packages/cli/src/main.ts");
      const [program, ...parameters] = [...(options.wrapper ?? []), process.execPath, main, ...words];
      const child = spawn(program ?? "", parameters, {
        stdio: ["pipe", "pipe", "pipe"],
        ...(options.userId === undefined ? {} : { uid: options.userId, gid: options.userId }),
        ...(options.folder === undefined ? {} : { cwd: options.folder }),
        env: {
          ...process.env,
          XDG_CONFIG_HOME: this.#profileFolder,
          HOLDFAST_SERVER: undefined,
          HOLDFAST_TOKEN: undefined,
          ...options.environment,
        },
      });
      const stdout: Buffer[] = [];
      let stderr = "";
      child.stdout.on("data", (part: Buffer) => stdout.push(part));
      if (options.isOutputClosed === true) child.stdout.destroy();
      child.stderr.on("data", (part: Buffer) => (stderr += part.toString()));
      child.once("error", reject);
      // A command that does not read its input closes it early.
      child.stdin.on("error", () => undefined);
      child.stdin.end(options.input ?? "");
      void options.interrupt?.then(() => child.kill("SIGINT"));
      void options.kill?.finally(() => child.kill("SIGKILL"));
      child.once("close", (code) => {
        const whole = Buffer.concat(stdout);
        resolve({ code: code ?? -1, stdout: whole, stderr, json: <T>() => JSON.parse(whole.toString()) as T });
      });
    });
  }

  /** Runs a command and throws if it fails. */
  async ok(words: readonly string[], options: RunOptions = {}): Promise<CommandResult> {
    const result = await this.run(words, options);
    if (result.code !== 0)
      throw new Error(
        `holdfast ${words.join(" ")} ended with ${result.code}: ${result.stderr}${result.stdout.toString().slice(0, 2_000)}`,
      );
    return result;
  }
}
