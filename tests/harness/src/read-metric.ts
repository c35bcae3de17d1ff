/**
 * Reads a metric that has no labels from `/metrics`. Returns 0 if the process does not answer or has no such metric.
 */
export async function readMetric(url: string, name: string): Promise<number> {
  const text = await fetch(url, { signal: AbortSignal.timeout(2_000) }).then(
    (response) => response.text(),
    () => "",
  );
  const line = text.split("\n").find((each) => each.startsWith(`${name} `));
  return Number(line?.slice(name.length + 1) ?? 0);
}
