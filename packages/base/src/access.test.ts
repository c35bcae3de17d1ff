import { expect, it } from "vitest";
import { asAccount, judgeAccess, roles, type Principal } from "./access.ts";

const [ownerId, rootId, folderId] = [7, 1, 2];
const targets = [
  { entryId: rootId, ancestorIds: [] },
  { entryId: folderId, ancestorIds: [rootId] },
  { entryId: 4, ancestorIds: [3, folderId, rootId], visitorId: 6 },
  { entryId: 5, ancestorIds: [rootId], visitorId: 6 },
  { entryId: 3, ancestorIds: [folderId], isInTrash: true },
];
const visitor = {
  kind: "link",
  linkId: 9,
  entryId: folderId,
  visitorId: 1,
  passwordRevision: 0,
  senderName: "",
} as const;
const signs = { allowed: "y", denied: "n", absent: "-" };

// The five columns stand for the root, the folder, an entry inside the folder, an entry next to the folder, and a
// trashed entry inside the folder. The three characters in each column are the verdicts for read, add and change.
it.each<[string, string, Principal]>([
  ["yyy yyy yyy yyy yyy", "the cluster", { kind: "cluster" }],
  ["yyy yyy yyy yyy yyy", "the owner", asAccount(ownerId)],
  ["--- yyn yyy --- ---", "the owner, limited to the folder", asAccount(ownerId, folderId)],
  ["--- --- --- --- ---", "another account", asAccount(8)],
  ["--- --- --- --- ---", "another account that names the folder", asAccount(8, folderId)],
  ["--- --- --- --- ---", "account 0", asAccount(0)],
  ["--- ynn ynn --- ---", "a link for viewing", { ...visitor, role: "viewer" }],
  ["--- nyn --- --- ---", "a link for uploading", { ...visitor, role: "uploader" }],
  ["--- nyn -y- --- ---", "the visitor who made the folder inside", { ...visitor, role: "uploader", visitorId: 6 }],
])("%s: %s", (expected, _who, principal) => {
  const cells = targets.map((target) =>
    (["read", "add", "change"] as const)
      .map((action) => signs[judgeAccess(principal, action, { ownerId, isInTrash: false, ...target })])
      .join(""),
  );
  expect(cells.join(" ")).toBe(expected);
});

// The two columns stand for the shared folder and an entry inside it. The characters in each column are the verdicts
// for read, add, edit, change, share and purge.
it.each([
  ["ynnnnn ynnnnn", "viewer"],
  ["yyynnn yyyynn", "editor"],
  ["yyynyn yyyyyn", "manager"],
  ["yyynyn yyyyyy", "owner"],
] as const)("%s: a share as %s", (expected, role) => {
  const held = { ownerId, isInTrash: false, shares: [{ entryId: folderId, role: roles[role] }] };
  const cells = targets
    .slice(1, 3)
    .map((target) =>
      (["read", "add", "edit", "change", "share", "purge"] as const)
        .map((action) => signs[judgeAccess(asAccount(8), action, { ...held, ...target })])
        .join(""),
    );
  expect(cells.join(" ")).toBe(expected);
});

it("ranks a commenter between a viewer and an editor, although its number is the highest", () => {
  const actions = ["read", "comment", "readHistory", "add", "edit", "change", "share", "purge"] as const;
  const allowedWith = (...held: number[]) => {
    const shares = held.map((role) => ({ entryId: folderId, role }));
    const target = { entryId: 4, ancestorIds: [folderId, rootId], ownerId, isInTrash: false, shares };
    return actions.filter((action) => judgeAccess(asAccount(8), action, target) === "allowed");
  };
  expect(allowedWith(roles.viewer)).toEqual(["read"]);
  expect(allowedWith(roles.commenter, roles.viewer)).toEqual(["read", "comment"]);
  expect(allowedWith(roles.commenter, roles.editor)).toEqual(actions.slice(0, 6));
  expect(allowedWith(6)).toEqual([]);
});
