import { createHmac } from "node:crypto";
import { glob, readFile } from "node:fs/promises";
import path from "node:path";
import { getSystemErrorMap } from "node:util";
import { Redactor } from "../../support/redactor.ts";
import { phrasesIn, Vocabulary } from "../../support/vocabulary.ts";

const packagesFolder = path.resolve(import.meta.dirname, "../../../..");
/** The source of the programs that write logs and events. */
const sources =
  "{base,chunkserver,client,gateway,master,observability,previews,raft,rpc,runtime,supervisor,trust}/src/**/*.ts";
/** Tests contain made-up names. */
const testCode = /\.(?:test|contract)\.ts$|[/\\](?:testing|contract|sim)[/\\]/;

const runtimePhrases = [
  "Cannot read properties of undefined",
  "Cannot read properties of null",
  " is not a function",
  " is not iterable",
  "Maximum call stack size exceeded",
  "JavaScript heap out of memory",
  "This operation was aborted",
  "socket hang up",
];
const runtimeWords =
  `Error TypeError RangeError SyntaxError AbortError AssertionError HoldfastError ENOTFOUND SIGKILL SIGTERM
  SIGABRT SIGSEGV SIGBUS connect listen getaddrinfo read write open fsync rename localhost 127.0.0.1 0.0.0.0`.split(
    /\s+/,
  );

/**
 * Creates a redactor whose vocabulary consists of the messages in Holdfast's own source code. Redactors with the same
 * `pseudonymKey` give the same pseudonyms. `knownNames` are the names and addresses that may stay readable.
 */
export async function openRedactor(pseudonymKey: Uint8Array, knownNames: readonly string[]): Promise<Redactor> {
  const systemErrors = [...getSystemErrorMap().values()];
  const phrases = new Set([...runtimePhrases, ...systemErrors.map(([, description]) => description)]);
  for await (const file of glob(sources, { cwd: packagesFolder })) {
    if (testCode.test(file)) continue;
    for (const phrase of phrasesIn(await readFile(path.join(packagesFolder, file), "utf8"))) phrases.add(phrase);
  }
  return new Redactor({
    vocabulary: new Vocabulary(phrases),
    knownWords: new Set([...runtimeWords, ...systemErrors.map(([code]) => code), ...knownNames]),
    constants: phrases,
    codeOf: (value) => createHmac("sha256", pseudonymKey).update(value).digest("hex").slice(0, 8),
  });
}
