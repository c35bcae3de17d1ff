import { create } from "@bufbuild/protobuf";
import { FleetCommandSchema } from "@holdfast/proto/fleet/v1/fleet";
import { CommandSchema } from "@holdfast/proto/master/v1/commands";
import { expect, test } from "vitest";
import { commandFromWire } from "../wire/command.ts";
import { fingerprintOf, isSameRequest } from "./request-fingerprint.ts";

type Init = NonNullable<NonNullable<Parameters<typeof create<typeof CommandSchema>>[1]>["command"]>;

const of = (command: Init) => fingerprintOf(commandFromWire(create(CommandSchema, { command })));
const content = { sizeBytes: 9n, sha256: new Uint8Array(32).fill(7) };
const file = { parentId: 1n, name: "a", ...content };
const drain = (nodeId: number): Init => ({
  case: "fleet",
  value: create(FleetCommandSchema, { command: { case: "drainNode", value: { nodeId } } }),
});

test("fingerprints stay what earlier releases have stored", () => {
  const move = of({ case: "moveEntry", value: { entryId: 3n, targetName: "b", userId: 1n } });
  expect([of({ case: "commitFile", value: file }), move, of(drain(1))]).toMatchInlineSnapshot(`
    [
      [
        3253997358,
        1804715211,
      ],
      [
        2909966696,
        1076356935,
      ],
      [
        1815918624,
        2616619564,
      ],
    ]
  `);
});

test.each<[string, boolean, Init, Init]>([
  [
    "other chunks",
    true,
    { case: "commitFile", value: file },
    { case: "commitFile", value: { ...file, chunks: [{ chunkId: 5n }] } },
  ],
  [
    "a long file through an earlier gateway",
    true,
    { case: "commitUpload", value: { ...content, uploadId: "a", wholeFile: file } },
    { case: "commitUpload", value: { ...content, uploadId: "b" } },
  ],
  [
    "a file that is long at another gateway",
    true,
    { case: "commitFile", value: file },
    { case: "commitUpload", value: { ...content, wholeFile: file } },
  ],
  [
    "another salt",
    true,
    { case: "createUser", value: { email: "a", passwordHash: "1" } },
    { case: "createUser", value: { email: "a", passwordHash: "2" } },
  ],
  [
    "another command",
    false,
    { case: "trashEntry", value: { entryId: 3n } },
    { case: "purgeEntry", value: { entryId: 3n } },
  ],
  [
    "another version",
    false,
    { case: "purgeVersion", value: { versionId: 3n } },
    { case: "purgeVersion", value: { versionId: 4n } },
  ],
  ["another node", false, drain(1), drain(2)],
  [
    "an upload after another command",
    false,
    { case: "emptyTrash", value: {} },
    { case: "commitUpload", value: content },
  ],
])("%s: the same request is %s", (_, isSame, first, second) => {
  expect([isSameRequest(of(first), of(second)), isSameRequest(of(second), of(first))]).toEqual([isSame, isSame]);
});

test.each(["createLink", "updateLink"] as const)("%s with different limits does not count as a retry", (kind) => {
  const first = commandFromWire(create(CommandSchema, { command: { case: kind, value: {} } }));
  const sameness = [{}, { expiresAtMs: 1 }, { visitorsMax: 1 }, { uploadBytesMax: 1 }].map((change) =>
    isSameRequest(fingerprintOf(first), fingerprintOf({ ...first, ...change })),
  );
  expect(sameness).toEqual([true, false, false, false]);
});
