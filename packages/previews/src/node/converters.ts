import { fileURLToPath } from "node:url";
import type { Converter } from "../core/conversion.ts";
import type { FailureReason } from "../core/failure.ts";
import { runProgram } from "./run-program.ts";

/** The maximum size of a converted file. The sandbox script truncates its output one byte beyond this limit. */
export const convertedBytesMax = 48 * 1024 * 1024;

/** The kernel sends SIGKILL when the CPU time limit is reached. */
const killedStatus = 128 + 9;
const namespaces = ["--user", "--map-root-user", "--mount", "--net", "--ipc", "--pid", "--kill-child"];
const script = fileURLToPath(new URL("converter-sandbox.sh", import.meta.url));
const sandbox = ["unshare", ...namespaces, "/bin/sh", script];
const signatures = { pdf: "%PDF-", png: "\x89PNG\r" } as const;

/**
 * Returns why a converter cannot be used on this machine, or undefined if it can. A converter never runs without its
 * sandbox.
 */
export async function findConversionObstacle(converter: Converter): Promise<string | undefined> {
  const { status, errors } = await runProgram([...sandbox, converter], { timeoutMs: 20_000 });
  return status === 0 ? undefined : errors;
}

interface Conversion {
  readonly converter: Converter;
  /** The usual extension of the document's format. */
  readonly extension: string;
  /** "png" is an image of the first page, which only LibreOffice produces. */
  readonly format: keyof typeof signatures;
}

/**
 * Converts a document without access to the network or the machine's files. Returns the result, or the reason why the
 * conversion failed.
 */
export async function convert(
  document: Uint8Array,
  { converter, extension, format }: Conversion,
): Promise<Uint8Array | FailureReason> {
  const { status, output } = await runProgram([...sandbox, converter, extension, format], { input: document });
  if (output.length > convertedBytesMax) return "tooLarge";
  if (status === 0 && output.toString("latin1", 0, 5) === signatures[format]) return output;
  if (status === killedStatus) return "tookTooLong";
  // If LibreOffice cannot open a file, it exits with 0, or with 1 in newer versions. Ghostscript exits with 1.
  return status === 0 || status === 1 ? "unknown" : "crashed";
}
