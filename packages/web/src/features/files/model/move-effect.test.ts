import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { MoveEffectSchema } from "@holdfast/proto/master/v1/shares";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { describeMove } from "./move-effect.ts";

const [me, jonna] = [{ email: "me@example.org" }, { email: "jonna@example.org", name: "Jonna" }];
const told = (effect: MessageInitShape<typeof MoveEffectSchema>) =>
  describeMove(create(MoveEffectSchema, effect), me.email);

test("line 10: a move names who gains and who loses access", () => {
  const board = { kind: ProfileKind.GROUP, name: "Board" };
  expect(told({})).toEqual([]);
  expect(told({ gaining: [jonna, board], gainingCount: 30, isLosingLink: true })).toEqual([
    "This gives access to Jonna, the group Board and 28 more.",
    "This takes access from visitors of a link.",
  ]);
});

test("a move that transfers says who the new owner is, and what an editor's shares depend on", () => {
  const transfer = { newOwner: { kind: ProfileKind.TEAM, name: "Design" }, formerOwner: me, isTransfer: true };
  expect(told(transfer)).toEqual([expect.stringMatching(/belong to the team folder Design .* links move with it/)]);
  expect(told({ ...transfer, carriesAccess: true })[1]).toMatch(/only while you can edit it.*only a manager/);
  expect(told({ ...transfer, formerOwner: jonna, isPartlyCopied: true })[1]).toMatch(/are copied.* trash of Jonna/);
});

test("line 1: a move to another owner says whose the copy is, and where the original goes", () => {
  expect(told({ newOwner: me, formerOwner: jonna })[0]).toMatch(/belongs to you\. .* the trash of Jonna,/);
  expect(told({ newOwner: jonna, formerOwner: me })[0]).toMatch(/belongs to Jonna\. .* your trash,/);
});
