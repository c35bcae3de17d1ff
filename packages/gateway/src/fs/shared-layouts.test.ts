import { create } from "@bufbuild/protobuf";
import { GetFileLayoutResponseSchema } from "@holdfast/proto/master/v1/content";
import { expect, test } from "vitest";
import { SharedLayouts } from "./shared-layouts.ts";

test("downloads of one large file share its list of chunks, with the newest locations", () => {
  const layouts = new SharedLayouts();
  const open = (firstChunkId: number, address: string) => {
    const chunks = Array.from({ length: 100 }, (_, at) => ({
      chunkId: BigInt(firstChunkId + at),
      places: [{ address }],
    }));
    const layout = create(GetFileLayoutResponseSchema, { chunks });
    layouts.share(layout);
    return layout.chunks;
  };
  const [first, second, other] = [open(1, "old"), open(1, "new"), open(2, "other")];
  expect(second).toBe(first);
  expect([first, other].map((chunks) => chunks[99]?.places[0]?.address)).toEqual(["new", "other"]);
});
