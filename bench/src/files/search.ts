import { hash } from "node:crypto";
import path from "node:path";
import { fillNames, openForFilling } from "@holdfast/master/testing/scale";
import { type LocalMachine, percentile, signIn, spread, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { measureMemory, type Measurement } from "../measurement.ts";

const words = "Invoice Résumé holiday notes Straße budget draft report kitchen letter index scan plan tax garden".split(
  " ",
);
const typedNames = 40;

/**
 * Generates an even mix of photo names, document names and names without words. This mix is demanding for the index's
 * filters.
 */
function nameOf(position: number): string {
  const hex = hash("md5", String(position));
  const number = (at: number, below: number): number => Number.parseInt(hex.slice(at, at + 8), 16) % below;
  if (position % 3 === 0) return `IMG_${20_200_000 + number(0, 60_000)}_${number(8, 240_000)}.jpg`;
  if (position % 3 === 1)
    return `${words[number(0, words.length)]} ${words[number(8, words.length)]} ${number(16, 10_000)}.pdf`;
  return `${hex.slice(0, 16)}.json`;
}

/** Measures the time to the first page of results at the gateway, for each keystroke of a typed name. */
export async function measureSearch(empty: LocalMachine, entryCount: number): Promise<readonly Measurement[]> {
  await stopAndFill(empty, entryCount);
  const startedAtMs = performance.now();
  const cluster = await startLocalCluster({ dataPath: empty.dataPath });
  try {
    const { drive } = await signIn(cluster.origin);
    await waitFor("all names", async () => !(await drive.search({ text: "a" })).isIncomplete, 120_000);
    const filledSeconds = Math.round((performance.now() - startedAtMs) / 1000);
    const measure = async (what: string, texts: readonly string[], isFound: boolean): Promise<Measurement> => {
      const durationsMs: number[] = [];
      for (const text of texts) {
        const askedAtMs = performance.now();
        const { entries } = await drive.search({ text, isNamesOnly: true });
        durationsMs.push(performance.now() - askedAtMs);
        if (entries.length > 0 !== isFound) throw new Error(`"${text}" has ${entries.length} results`);
      }
      return {
        what: `search: ${what}`,
        value: Math.round(percentile(durationsMs, 0.99)),
        unit: "ms p99",
        detail: spread(durationsMs),
      };
    };
    const names = Array.from({ length: typedNames }, (_, at) => nameOf((at * 104_729) % entryCount));
    const typed = names.flatMap((name) => Array.from(name, (_, at) => name.slice(0, at + 1)));
    return [
      { what: `search: from the start until ${entryCount} names are read`, value: filledSeconds, unit: "s" },
      await measure("names as they are typed", typed, true),
      await measure(
        "mistyped names",
        typed.map((text) => `${text}q`),
        false,
      ),
      await measure(
        "two common words that no name has both of",
        words.map((word) => `${word} .json`),
        false,
      ),
      ...(await measureMemory(cluster, "with all names")),
    ];
  } finally {
    await cluster.destroy();
  }
}

async function stopAndFill(cluster: LocalMachine, entryCount: number): Promise<void> {
  const { drive, rootId } = await signIn(cluster.origin);
  const { entry } = await drive.getEntry({ entryId: rootId });
  await cluster.stop();
  const stores = await Promise.all(
    [1, 2, 3].map((id) => openForFilling(path.join(cluster.dataPath, `master-${id}`, "projections"))),
  );
  const names = Array.from({ length: entryCount }, (_, position) => nameOf(position));
  await fillNames(stores, { ownerId: Number(entry?.ownerId), rootId: Number(rootId) }, names);
  await Promise.all(stores.map((store) => store.close()));
}
