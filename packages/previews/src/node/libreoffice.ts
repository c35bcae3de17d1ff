import { fileURLToPath } from "node:url";
import type { FailureReason } from "../core/failure.ts";
import { runProgram } from "./run-program.ts";

/** The maximum size of a converted PDF. The sandbox script truncates its output one byte beyond this limit. */
export const convertedBytesMax = 48 * 1024 * 1024;

/** The kernel sends SIGKILL when the CPU time limit is reached. */
const killedStatus = 128 + 9;
const namespaces = ["--user", "--map-root-user", "--mount", "--net", "--ipc", "--pid", "--kill-child"];
const script = fileURLToPath(new URL("libreoffice-sandbox.sh", import.meta.url));
const sandbox = ["unshare", ...namespaces, "/bin/sh", script];

/**
 * Returns why documents cannot be converted on this machine, or undefined if they can. LibreOffice never runs without
 * its sandbox.
 */
export async function findConversionObstacle(): Promise<string | undefined> {
  const { status, errors } = await runProgram(sandbox, { timeoutMs: 20_000 });
  return status === 0 ? undefined : errors;
}

/**
 * Converts a document to PDF, without access to the network or the machine's files. Returns the PDF, or the reason why
 * the conversion failed.
 */
export async function convertToPdf(document: Uint8Array, extension: string): Promise<Uint8Array | FailureReason> {
  const { status, output } = await runProgram([...sandbox, extension], { input: document });
  if (output.length > convertedBytesMax) return "tooLarge";
  if (status === 0 && output.toString("latin1", 0, 5) === "%PDF-") return output;
  if (status === killedStatus) return "tookTooLong";
  // If LibreOffice cannot open a file, it exits with 0, or with 1 in newer versions.
  return status === 0 || status === 1 ? "unknown" : "crashed";
}
