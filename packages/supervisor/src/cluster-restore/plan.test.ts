import { expect, test } from "vitest";
import { judgeSpace, type SpaceRequest } from "./plan.ts";

const request: SpaceRequest = {
  snapshot: { chunkBytes: 300e9, metadataBytes: 1e9 },
  masterCount: 1,
  replicaCount: 1,
  disks: [{ sizeBytes: 1000e9, freeBytes: 500e9 }],
  canOthersJoin: false,
};

test("a restore is refused if its replicas would fill more than nine tenths of the disk", () => {
  expect(judgeSpace(request)).toBeUndefined();
  expect(judgeSpace({ ...request, replicaCount: 3 })).toEqual({
    isRefused: true,
    message: expect.stringMatching(/needs about 903 GB, but only 400 GB is available.*--small/),
  });
  const moreDisks = [...request.disks, { sizeBytes: 1000e9, freeBytes: 1000e9 }];
  expect(judgeSpace({ ...request, replicaCount: 3, disks: moreDisks })).toBeUndefined();
});

test("a machine that others can join gets only a warning, unless even the metadata does not fit", () => {
  const small = { ...request, canOthersJoin: true, disks: [{ sizeBytes: 10e9, freeBytes: 8e9 }] };
  expect(judgeSpace(small)).toEqual({ isRefused: false, message: expect.stringContaining("until you add machines") });
  expect(judgeSpace({ ...small, masterCount: 3 })?.isRefused).toBe(true);
});
