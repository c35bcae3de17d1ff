import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { create } from "@bufbuild/protobuf";
import { EntryKind, EntrySchema } from "@holdfast/proto/model/v1/model";
import { expect, onTestFinished, test } from "vitest";
import type { Session } from "../session.ts";
import { recordedContext } from "../testing/recorded-context.ts";
import { downloadTree } from "./download-tree.ts";
import { TransferReport } from "./transfer-report.ts";

const folder = (name: string, entryId: bigint) => create(EntrySchema, { name, entryId, kind: EntryKind.FOLDER });

test("an item with an unsafe name is skipped, and the rest of its folder is downloaded", async () => {
  const directory = await mkdtemp(path.join(tmpdir(), "holdfast-download-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  // A real server refuses such a name, so this one is made up.
  const listFolder = async ({ folderId }: { readonly folderId: bigint }) => ({
    entries: folderId === 1n ? [folder("before", 2n), folder("../outside", 3n), folder("after", 4n)] : [],
    cursor: new Uint8Array(),
  });
  const session = { drive: { listFolder } } as unknown as Session;
  const context = recordedContext();
  const report = new TransferReport(context);
  const top = { entry: folder("top", 1n), path: "/top", localPath: Buffer.from(path.join(directory, "top")) };
  await downloadTree({ session, report, signal: context.signal, comparesContent: false }, [top]);
  expect((await readdir(directory, { recursive: true })).toSorted()).toEqual(["top", "top/after", "top/before"]);
  expect(() => report.finish()).toThrow();
});
