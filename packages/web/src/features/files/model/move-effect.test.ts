import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { MoveEffectSchema } from "@holdfast/proto/master/v1/shares";
import { ProfileKind } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { describeMove } from "./move-effect.ts";

const [me, jonna] = [{ email: "me@example.org" }, { email: "jonna@example.org", name: "Jonna" }];
const told = (effect: MessageInitShape<typeof MoveEffectSchema>) =>
  describeMove(create(MoveEffectSchema, effect), me.email);

test("the description of a move names who gains and who loses access", () => {
  const board = { kind: ProfileKind.GROUP, name: "Board" };
  expect(told({})).toEqual([]);
  expect(told({ gaining: [jonna, board], gainingCount: 30, isLosingLink: true })).toEqual([
    "This move gives access to Jonna, Board (group) and 28 more.",
    "Existing public links will no longer give access to the moved items.",
  ]);
});

test("the description of a transfer names the new owner, and explains when an editor's shares stop working", () => {
  const transfer = { newOwner: { kind: ProfileKind.TEAM, name: "Design" }, formerOwner: me, isTransfer: true };
  expect(told(transfer)).toEqual([
    expect.stringMatching(/belong to the team folder Design\. .* keep their .* public links/),
  ]);
  expect(told({ ...transfer, carriesAccess: true })[1]).toMatch(/only while you can edit it.*only a manager/);
  expect(told({ ...transfer, formerOwner: jonna, isPartlyCopied: true })[1]).toMatch(/are copied.* Jonna’s trash/);
});

test("the description of a move that copies says who owns the copy and where the original goes", () => {
  expect(told({ newOwner: me, formerOwner: jonna })[0]).toMatch(/belong to you\. .* Jonna’s trash\./);
  expect(told({ newOwner: jonna, formerOwner: me })[0]).toMatch(/belong to Jonna\. .* your trash\./);
});
