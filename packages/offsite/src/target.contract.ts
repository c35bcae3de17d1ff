import { randomBytes } from "node:crypto";
import { encodeUtf8, equalBytes, mebibyte, plainBytes, sumOf } from "@holdfast/base";
import { expect, it, onTestFinished } from "vitest";
import { openRepository } from "./open-repository.ts";
import type { Target } from "./target.ts";
import { backUp, backupKey, create, ports, randomChunks, restoreAll } from "./testing/sample-backups.ts";

/** The tests that every `Target` must pass. `createTarget` returns a new, empty target each time. */
export function targetContract(createTarget: () => Promise<Target> | Target): void {
  const empty = async (): Promise<Target> => {
    const target = await createTarget();
    onTestFinished(() => target.close());
    return target;
  };
  const prepared = async (): Promise<Target> => {
    const target = await empty();
    await target.prepare();
    await target.put("config", [encodeUtf8("{}")]);
    return target;
  };

  it("returns whole files and ranges, which end where the file ends", async () => {
    const target = await prepared();
    await target.put("objects/ab/one", [Uint8Array.of(0, 1), new Uint8Array(), Uint8Array.of(2, 3, 4)]);
    await target.put("runs/empty", []);
    const range = (offsetBytes: number, lengthBytes: number, name = "objects/ab/one") =>
      target.get(name, { range: { offsetBytes, lengthBytes } });
    expect(await target.get("objects/ab/one")).toEqual(Uint8Array.of(0, 1, 2, 3, 4));
    expect(await range(1, 2)).toEqual(Uint8Array.of(1, 2));
    expect(await range(3, 100)).toEqual(Uint8Array.of(3, 4));
    expect(await range(5, 1)).toEqual(new Uint8Array());
    expect(await target.get("runs/empty")).toEqual(new Uint8Array());
    expect(await range(0, 10, "runs/empty")).toEqual(new Uint8Array());
    expect(await target.get("objects/ab/other")).toBeUndefined();
    expect(await range(0, 1, "parts/other")).toBeUndefined();
  });

  it("never overwrites a file, and is not prepared twice", async () => {
    const target = await prepared();
    await expect(target.put("config", [Uint8Array.of(1)])).rejects.toMatchObject({ kind: "nameTaken" });
    await expect(target.prepare()).rejects.toMatchObject({ kind: "precondition" });
    expect(await target.get("config")).toEqual(encodeUtf8("{}"));
  });

  it("lists the files below one folder, and deletes idempotently", async () => {
    const target = await prepared();
    expect(await target.list("objects")).toEqual([]);
    for (const name of ["objects/00/007", "objects/ab/1e3", "objects-2/c"])
      await target.put(name, [Uint8Array.of(1, 2)]);
    const files = await target.list("objects");
    expect(files.map(({ name, sizeBytes }) => `${name} ${sizeBytes}`).sort()).toEqual([
      "objects/00/007 2",
      "objects/ab/1e3 2",
    ]);
    expect(files[0]?.modifiedAtMs).toBeGreaterThan(Date.UTC(2020, 0));
    await target.delete("objects/00/007");
    await target.delete("objects/00/007");
    expect((await target.list("objects")).map(({ name }) => name)).toEqual(["objects/ab/1e3"]);
    expect(await target.get("objects/00/007")).toBeUndefined();
  });

  it("paces every byte of a large file, and stores nothing if the upload is cancelled", async () => {
    const target = await prepared();
    const bytes = plainBytes(randomBytes(2 * mebibyte));
    const paced: number[] = [];
    const pace = (lengthBytes: number) => Promise.resolve(void paced.push(lengthBytes));
    await target.put("parts/large", [bytes], { pace });
    expect(equalBytes((await target.get("parts/large", { pace })) ?? new Uint8Array(), bytes)).toBe(true);
    expect(sumOf(paced, (lengthBytes) => lengthBytes)).toBe(2 * bytes.length);

    const abort = new AbortController();
    const cancelling = { signal: abort.signal, pace: () => Promise.resolve(abort.abort()) };
    await expect(target.put("parts/cancelled", [bytes], cancelling)).rejects.toMatchObject({ kind: "cancelled" });
    expect((await target.list("parts")).map(({ name }) => name)).toEqual(["parts/large"]);
  });

  it("holds a repository that is backed up, pruned, verified and restored", async () => {
    const target = await empty();
    const repository = await create(target);
    const chunks = randomChunks(8);
    const first = await backUp(repository, chunks);
    const second = await backUp(repository, [...chunks.slice(0, 1), ...randomChunks(1)]);
    const report = await repository.prune({ snapshotIds: [first.id] });
    expect(report).toMatchObject({ deletedSnapshotIds: [first.id], obstacle: undefined });
    expect(await target.list("objects")).toHaveLength(2);
    const reopened = await openRepository({ target, ports }, { backupKey });
    expect(await reopened.verify({ depth: "full" })).toMatchObject({ readObjectCount: 2, problems: [] });
    expect(await restoreAll(target)).toEqual([second.id]);
  });
}
