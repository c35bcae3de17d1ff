import { create } from "@bufbuild/protobuf";
import { ShareSchema } from "@holdfast/proto/master/v1/shares";
import { Role } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { accessOf, addressesIn, explainAccess } from "./access.ts";

const share = (role: Role, entryName?: string) =>
  create(ShareSchema, { grantee: { id: 7n }, role, isInherited: entryName !== undefined, entryName: entryName ?? "" });
const told = (...shares: ReturnType<typeof share>[]) => accessOf(shares).map((one) => [one.role, explainAccess(one)]);

test("line 9: of several shares the strongest counts, and is explained", () => {
  expect(told(share(Role.EDITOR))).toEqual([[Role.EDITOR, ""]]);
  expect(told(share(Role.VIEWER), share(Role.VIEWER, "2026"), share(Role.EDITOR, "Trips"))).toEqual([
    [Role.EDITOR, "Can edit, because “Trips” is shared with them. That is stronger than “can view” here"],
  ]);
  expect(told(share(Role.MANAGER), share(Role.VIEWER, ""))).toEqual([
    [Role.MANAGER, "Given here, and stronger than “can view” from a folder above"],
  ]);
});

test("addresses are found in the recipients of a mail and in a column", () => {
  const pasted = '"Doe, Jo" <Jo@example.org>; o\'neil@example.org\nmailto:jo@example.org\tBoard';
  expect(addressesIn(pasted)).toEqual(["jo@example.org", "o'neil@example.org"]);
});
