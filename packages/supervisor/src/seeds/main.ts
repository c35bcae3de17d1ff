// `holdfast init` runs this program with the arguments SECRET_FILE TIMEOUT_MS SEED...
import { HoldfastError, type InitResult } from "@holdfast/base";
import { answerParent } from "@holdfast/runtime/node";
import { initCluster } from "./init.ts";
import { parseSeeds } from "./plan.ts";

async function main([secretFile = "", timeoutMs, ...entries]: readonly string[]): Promise<InitResult> {
  const seeds = parseSeeds(entries);
  if (!seeds.ok) throw new HoldfastError("invalidArgument", seeds.error);
  const report = (line: string): void => void process.stderr.write(`${line}\n`);
  return initCluster({ seeds: seeds.value, secretFile, timeoutMs: Number(timeoutMs), report });
}

await answerParent(main(process.argv.slice(2)));
