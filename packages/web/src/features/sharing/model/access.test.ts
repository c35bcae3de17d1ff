import { create } from "@bufbuild/protobuf";
import { ShareSchema } from "@holdfast/proto/master/v1/shares";
import { Role } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { accessOf, addressesIn, explainAccess } from "./access.ts";

const share = (role: Role, entryName?: string) =>
  create(ShareSchema, { grantee: { id: 7n }, role, isInherited: entryName !== undefined, entryName: entryName ?? "" });
const described = (...shares: ReturnType<typeof share>[]) =>
  accessOf(shares).map((one) => [one.role, explainAccess(one)]);

test("the highest role of several shares applies, and its source is explained", () => {
  expect(described(share(Role.EDITOR))).toEqual([[Role.EDITOR, ""]]);
  expect(described(share(Role.VIEWER), share(Role.VIEWER, "2026"), share(Role.EDITOR, "Trips"))).toEqual([
    [Role.EDITOR, "Inherited from “Trips”. This overrides the role “can view” that was granted on this item."],
  ]);
  expect(described(share(Role.MANAGER), share(Role.VIEWER, ""))).toEqual([
    [Role.MANAGER, "Granted on this item. This overrides the role “can view” from a parent folder."],
  ]);
});

test("e-mail addresses are extracted from a pasted recipient list or spreadsheet column", () => {
  const pasted = '"Doe, Jo" <Jo@example.org>; o\'neil@example.org\nmailto:jo@example.org\tBoard';
  expect(addressesIn(pasted)).toEqual(["jo@example.org", "o'neil@example.org"]);
});
