import { fileURLToPath } from "node:url";
import { runProgram } from "./run-program.ts";

/** Larger PDFs are cut one byte after this. */
export const convertedBytesMax = 48 * 1024 * 1024;

const namespaces = ["--user", "--map-root-user", "--mount", "--net", "--ipc", "--pid", "--kill-child"];
const script = fileURLToPath(new URL("libreoffice-sandbox.sh", import.meta.url));
const sandbox = ["unshare", ...namespaces, "/bin/sh", script];

/** Why documents can't be converted on this machine; undefined if they can. LibreOffice never runs without its sandbox. */
export async function findConversionObstacle(): Promise<string | undefined> {
  const { status, errors } = await runProgram(sandbox, { timeoutMs: 20_000 });
  return status === 0 ? undefined : errors;
}

/** A document as a PDF, made without network and without the machine's files. Undefined if LibreOffice gives none. */
export async function convertToPdf(document: Uint8Array, extension: string): Promise<Uint8Array | undefined> {
  const { status, output } = await runProgram([...sandbox, extension], { input: document });
  return status === 0 && output.toString("latin1", 0, 5) === "%PDF-" ? output : undefined;
}
