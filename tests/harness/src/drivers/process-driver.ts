import { spawn } from "node:child_process";
import { appendFileSync, closeSync, openSync } from "node:fs";
import { constants } from "node:os";
import { notStartedCode, repository, type Driver, type Launch, type Program } from "./driver.ts";

/** Runs every machine as a plain process on the loopback network. */
export const processDriver: Driver = {
  cutMissing: "needs root, iproute2, iptables and network namespaces",
  keepsNetwork: true,
  addressOf: () => "127.0.0.1",
  launch: (_name, program, logPath) => launchProcess(program, logPath),
  runInNetworkOf: (name) => Promise.reject(new Error(`${name} has no network of its own.`)),
  destroy: () => Promise.resolve(),
};

/** Starts a program as a child process, and appends its output to a file. */
export function launchProcess({ command, environment, folder, isDetached = false }: Program, logPath: string): Launch {
  const [executable = "", ...parameters] = command;
  const log = openSync(logPath, "a");
  const child = spawn(executable, parameters, {
    cwd: folder ?? repository,
    stdio: ["ignore", log, log],
    detached: isDetached,
    // Holdfast exits when its parent does, so a test that is killed leaves nothing running.
    env: { ...process.env, HOLDFAST_PARENT_PID: String(process.pid), ...environment },
  });
  closeSync(log);
  const exited = new Promise<number>((resolve) => {
    child.once("exit", (code, signal) => resolve(signal === null ? Number(code) : 128 + constants.signals[signal]));
    child.once("error", (error) => {
      appendFileSync(logPath, `${error.message}\n`);
      resolve(notStartedCode);
    });
  });
  return { pid: child.pid, started: Promise.resolve(), exited, signal: async (signal) => void child.kill(signal) };
}
