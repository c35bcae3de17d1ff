import { asAccount, roles } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { activityRowsOf } from "../../activity/log/state.ts";
import { usersTable } from "../../kernel/users.ts";
import { checkAgreement } from "../../testing/check-agreement.ts";
import { DomainWorld } from "../../testing/domain-world.ts";
import { MountedDrive } from "../../testing/mounted-drive.ts";
import { savePauseMsMax } from "../entries/vacated-names.ts";

let world: DomainWorld;
let drive: MountedDrive;
let bob: MountedDrive;
let entryId: bigint;

const finderFolder = "/x.sb-1a2b3c4d-AbCdEf";
const finderBackup = "/x.sb-1a2b3c4d-GhIjKl";

function share(path: string, role: Role): void {
  const shared = Number(drive.stat(path).entryId);
  world.fold([
    { kind: "shareSet", entryId: shared, granteeId: bob.userId, role, userId: drive.userId, alias: "", formerRole: 0 },
  ]);
}

/** Returns the activity as strings of the form "kind name". */
function activity(): string[] {
  const rows = [...activityRowsOf(world.tables, drive.userId)];
  return rows.flatMap(({ row }) => row.items.map(({ name }) => `${row.kind} ${name}`));
}

/** Runs steps such as "put /x new; move /x /y", and expects all of them to succeed. */
function play(steps: string, client = drive): void {
  for (const step of steps.split("; ")) {
    const [verb, path = "", other = ""] = step.split(" ") as [
      "put" | "move" | "copy" | "remove" | "mkdir",
      ...string[],
    ];
    expect(verb === "remove" || verb === "mkdir" ? client[verb](path) : client[verb](path, other), step).toBeTypeOf(
      "object",
    );
  }
}

beforeEach(() => {
  world = new DomainWorld();
  drive = new MountedDrive(world, world.user().userId, 7);
  bob = new MountedDrive(world, world.user("bob@example.org").userId, 8);
  drive.put("/x", "old");
  ({ entryId } = drive.stat("/x"));
  share("/x", roles.viewer);
});

afterEach(() => checkAgreement(world));

describe("a save keeps the file's id, shares and versions, and leaves nothing behind", () => {
  it.each([
    ["gedit", "put /.goutputstream-AB12 new; move /.goutputstream-AB12 /x"],
    ["KeePass", "put /x.tmp new; remove /x; move /x.tmp /x"],
    ["a temporary file of any name", "put /next new; remove /x; move /next /x"],
    ["rclone after a failed overwrite", "remove /x; put /x new"],
    ["davfs2, which locks first", "remove /x; put /x; put /x new"],
    ["Explorer", "put /x; put /x new"],
    ["vim", "move /x /x~; put /x new; remove /x~"],
    [
      "Word",
      "put /~WRD0000.tmp; put /~WRD0000.tmp new; move /x /~WRL0001.tmp; move /~WRD0000.tmp /x; remove /~WRL0001.tmp",
    ],
    [
      "Finder",
      `mkdir ${finderFolder}; put ${finderFolder}/x new; move /x ${finderBackup}; move ${finderFolder}/x /x; remove ${finderBackup}; remove ${finderFolder}`,
    ],
  ])("%s", (program, steps) => {
    play(steps);
    expect([drive.stat("/x").entryId, drive.texts("/x")]).toEqual([entryId, ["old", "new"]]);
    expect([drive.names(), drive.trashedNames(), bob.names("/Shared with me")]).toEqual([["x"], [], ["x"]]);
    if (program !== "a temporary file of any name")
      expect(activity().filter((line) => !line.endsWith(" x"))).toEqual([]);
  });

  it("when a collaborator saves, and when the content is unchanged", () => {
    play("mkdir /team; put /team/x old");
    share("/team", roles.editor);
    const before = drive.stat("/team/x");
    const path = "/Shared with me/team/x";
    bob.move(path, `${path}~`);
    bob.put(path, "new");
    bob.remove(`${path}~`);
    bob.remove(path);
    expect(bob.put(path, "new")).not.toHaveProperty("isReplaced");
    expect([drive.stat("/team/x").entryId, drive.texts("/team/x")]).toEqual([before.entryId, ["old", "new"]]);
    expect(drive.trashedNames()).toEqual([]);
  });

  it.each(["/x~", "/x.bak"])(
    "and the backup %s, if the program keeps it, has the content before and no share",
    (backup) => {
      for (const text of ["new", "newer"]) play(`move /x ${backup}; put /x ${text}`);
      expect([drive.stat("/x").entryId, drive.texts("/x")]).toEqual([entryId, ["old", "new", "newer"]]);
      expect([drive.texts(backup), drive.stat(backup).isShared]).toEqual([["new"], undefined]);
    },
  );

  it("when the app goes back to its backup", () => {
    play("move /x /x~; move /x~ /x");
    expect([drive.stat("/x").entryId, drive.texts("/x")]).toEqual([entryId, ["old"]]);
  });
});

describe("another file that takes the name inherits nothing", () => {
  const otherClient = () => new MountedDrive(world, drive.userId, 9);
  const page = () => new MountedDrive(world, drive.userId);
  const later = () => void (world.atMs += savePauseMsMax + 1);

  it.each<[string, () => unknown]>([
    ["after a pause", () => [play("remove /x"), later(), play("put /x new")]],
    ["from another device", () => [play("remove /x"), play("put /x new", otherClient())]],
    ["after a deletion in the page", () => [play("remove /x", page()), play("put /x new")]],
    ["from the page", () => [play("remove /x"), play("put /x new", page())]],
    ["after a rename that a person would choose", () => play("move /x /x-2025; put /x new")],
    ["after a move to another folder", () => play("mkdir /old; move /x /old/x~; put /x new")],
    ["if it is an older file", () => [play("put /y new"), later(), play("remove /x; move /y /x")]],
    ["if it is a copy of an older file", () => [play("put /y new"), later(), play("remove /x; copy /y /x")]],
    ["if the backup was changed meanwhile", () => [play("move /x /x.bak; put /x.bak other"), play("put /x new")]],
  ])("%s", (_case, steps) => {
    steps();
    expect(drive.texts("/x")).toEqual(["new"]);
    expect(drive.stat("/x").isShared).toBeUndefined();
  });

  it("and is still stored if a copy of the backup would exceed the quota", () => {
    const user = world.tables.get(usersTable, [drive.userId]);
    if (user !== undefined) world.tables.set(usersTable, [drive.userId], { ...user, quotaBytes: 5 });
    play("move /x /x~; put /x n");
    expect([drive.texts("/x"), drive.stat("/x~").entryId]).toEqual([["n"], entryId]);
  });
});

describe("a temporary file of an app", () => {
  const recent = () => world.ask(asAccount(drive.userId), "listRecent", {}).files.map(({ entry }) => entry?.name);

  it.each([".DS_Store", "Thumbs.db", "~$x.docx", ".~lock.x.odt#"])("leaves no trace: %s", (name) => {
    const before = activity();
    play(`put /${name} one; put /${name} two`);
    expect([drive.texts(`/${name}`), recent()]).toEqual([["two"], ["x"]]);
    play(`remove /${name}`);
    expect([activity(), drive.trashedNames()]).toEqual([before, []]);
  });

  it.each(["results.tmp", "notes~", "~$notes.txt", "._x", "Desktop.ini", ".x.swp"])(
    "keeps its versions and goes to the trash, because it may hold somebody's work: %s",
    (name) => {
      play(`put /${name} one; put /${name} two`);
      expect([drive.texts(`/${name}`), recent()]).toEqual([["one", "two"], ["x"]]);
      play(`remove /${name}`);
      expect(drive.trashedNames()).toEqual([name]);
    },
  );

  it("goes to the trash if it is a document with the name of a lock file", () => {
    play(`put /~$budget.xlsx ${"x".repeat(600)}; remove /~$budget.xlsx`);
    expect(drive.trashedNames()).toEqual(["~$budget.xlsx"]);
  });

  it("completes a save even if it was written twice", () => {
    play("put /x.tmp half; put /x.tmp new; remove /x; move /x.tmp /x");
    expect([drive.stat("/x").entryId, drive.texts("/x")]).toEqual([entryId, ["old", "new"]]);
  });

  it("becomes an ordinary file when it gets an ordinary name", () => {
    play("mkdir /in; put /in/y.tmp one; move /in/y.tmp /in/y; put /in/y two");
    expect([drive.texts("/in/y"), activity()]).toEqual([
      ["one", "two"],
      expect.arrayContaining(["added y", "saved y"]),
    ]);
    play("remove /in/y");
    expect(drive.trashedNames()).toEqual(["y"]);
  });

  it("is never a renamed document, a file from the web app, or a shared file", () => {
    play("put /y one; move /y /y.tmp; remove /y.tmp; put /shared.tmp one");
    share("/shared.tmp", roles.viewer);
    play("put /page.tmp one", new MountedDrive(world, drive.userId));
    play("remove /page.tmp; remove /shared.tmp");
    expect(drive.trashedNames().toSorted()).toEqual(["page.tmp", "shared.tmp", "y.tmp"]);
  });

  it("is not deleted permanently by a restricted app password that did not write it", () => {
    play("put /.DS_Store one; put /Thumbs.db one");
    world.writer = { folderId: 0, restrictedWriterId: 5 };
    play("put /.DS_Store two; remove /Thumbs.db");
    expect([drive.texts("/.DS_Store"), drive.trashedNames()]).toEqual([["one", "two"], ["Thumbs.db"]]);
  });
});

describe("a restricted app password", () => {
  const twoHoursMs = 2 * 3_600_000;

  it("can't destroy its old files by moving them onto one target and saving that again and again", () => {
    world.writer = { folderId: 0, restrictedWriterId: 5 };
    play("put /one 1; put /two 2; put /target t");
    world.atMs += twoHoursMs;
    play("move /one /target; move /two /target");
    for (let save = 0; save < 40; save++) play(`put /target junk${save}`);
    expect(drive.trashedNames().toSorted()).toEqual(["one", "two"]);
  });

  it("deletes its transient files permanently only within an hour of writing them", () => {
    world.writer = { folderId: 0, restrictedWriterId: 5 };
    play("put /~$removed.doc 1; put /~$replaced.doc 2; put /moved.tmp 3; put /target t");
    world.atMs += twoHoursMs;
    play(
      "put /~$new.doc 4; remove /~$new.doc; remove /~$removed.doc; put /~$replaced.doc junk; move /moved.tmp /target",
    );
    expect(drive.trashedNames().toSorted()).toEqual(["moved.tmp", "~$removed.doc"]);
    expect(drive.texts("/~$replaced.doc")).toEqual(["2", "junk"]);
  });
});

it("a document that is moved onto another file goes to the trash, so that a rewind can bring it back", () => {
  play("put /document one");
  world.atMs += savePauseMsMax + 1;
  play("put /upload.partial two; move /upload.partial /x; move /document /x");
  expect([drive.texts("/x"), drive.trashedNames()]).toEqual([["old", "two", "one"], ["document"]]);
});

it("an empty version is kept if it is old or comes from the web app", () => {
  play("put /y");
  world.atMs += 2 * 3_600_000;
  play("put /y new");
  play("put /z; put /z new", new MountedDrive(world, drive.userId));
  expect([drive.texts("/y"), drive.texts("/z")]).toEqual([
    ["", "new"],
    ["", "new"],
  ]);
});
