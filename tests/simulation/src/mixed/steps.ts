/** The steps of the team in a mixed run. They run one at a time, so the model is exact between two steps. */
import { hourMs, must, roles } from "@holdfast/base";
import { LifecycleFilterForm } from "@holdfast/proto/model/v1/lifecycle";
import { AccessConsent, LockKind } from "@holdfast/proto/model/v1/model";
import { once } from "../../../../packages/gateway/src/fs/limits/incoming-bytes.ts";
import { Violation } from "../rewind/snapshot.ts";
import { checkAccessTo, checkContentOf, checkListings } from "./file-checks.ts";
import {
  contentDigestOf,
  currentOf,
  expiringPrefix,
  folderAt,
  isWithin,
  mayChange,
  mayEdit,
  type ModelFile,
  type ModelFolder,
  type Name,
  names,
  pathOf,
  versionedBucket,
} from "./model.ts";
import type { Team } from "./team.ts";

export type Step = (team: Team) => Promise<void>;

const [openFolder, restrictedFolder] = ["projects", "projects/fees"];
const collaborators = ["ann", "bob"] as const;
const consent = AccessConsent.PUBLIC;

/** Creates the folders, the bucket and the first files. */
export async function createFiles(team: Team): Promise<void> {
  const { owner, model } = team;
  await owner.call((_, files) => files.bucket(versionedBucket).create({ hasObjectLock: true }));
  await owner.createFolder("fees", await owner.createFolder(openFolder));
  for (const path of [openFolder, restrictedFolder, versionedBucket]) {
    const { entry } = await owner.call((_, files) => files.stat({ path: `/${path}` }));
    model.folders.push({ id: entry.entryId, path, isRestricted: false, shares: {} });
    await team.write("owner", { folderPath: path, name: team.newName() });
  }
  const rule = { isEnabled: true, filterForm: LifecycleFilterForm.UNSPECIFIED, tags: [] };
  const rules = [
    { ...rule, id: "current", prefix: expiringPrefix, expirationDays: 1 },
    { ...rule, id: "older", prefix: "", noncurrentDays: 1 },
  ];
  await owner.call((_, files) => files.bucket(versionedBucket).setLifecycle({ rules, transitionMinimumSize: "" }));
  // Random steps leave these objects alone, so that the rules have work in every run.
  await putObject(team, `${expiringPrefix}first`, 0);
  for (const lockedHours of [60, 0, 0]) await putObject(team, "ledger", lockedHours);
  await setRestricted(team, folderAt(model, restrictedFolder), true);
  await setShare(team, folderAt(model, openFolder), "ann", "editor");
  await setShare(team, folderAt(model, openFolder), "bob", "viewer");
  await setShare(team, folderAt(model, versionedBucket), "bob", "editor");
}

/** Returns a random file that certainly exists and meets a condition. If there is none, the owner creates one. */
async function pickFile(team: Team, fits: (file: ModelFile) => boolean, folderPath = openFolder): Promise<ModelFile> {
  const files = team.model.files.filter(
    (file) => file.state === "live" && file.name.startsWith("file-") && file.versions.length < 20 && fits(file),
  );
  if (files.length > 0) return team.random.pick(files);
  return must(await team.write("owner", { folderPath, name: team.newName() }), "the owner may write");
}

const store: Step = async (team) => {
  const [name, { path }] = [team.random.pick(names), team.random.pick(team.model.folders)];
  await team.write(name, { folderPath: path, name: team.newName() }, { isAllowed: mayEdit(team.model, name, path) });
};

/** Opens a file in an editor or continues to edit it, and saves it as the web app's editor and WOPI do. */
const edit: Step = async (team) => {
  const { model, random } = team;
  const file = await pickFile(team, ({ lock }) => lock === undefined || lock.token !== undefined);
  const editors = names.filter((name) => mayEdit(model, name, file.folderPath));
  const { holder, token = "", isOffice } = file.lock ?? (await lockForEditing(team, file, random.pick(editors)));
  const rules = { token, editSession: token, ifVersionId: currentOf(file).id };
  // Everybody who may edit a document shares the lock of the office server.
  await team.write(isOffice === true ? random.pick(editors) : holder, file, rules);
  team.count("saves under a lock");
  await team.write(holder, file, { ...rules, isAllowed: false });
  team.count("outdated saves refused");
  await team.write(random.pick(editors), file, { isAllowed: false });
  team.count("changes refused by a lock");
  if (random.chance(0.5)) await unlock(team, file);
};

async function lockForEditing(team: Team, file: ModelFile, holder: Name) {
  const lock = { holder, token: team.newName("token-"), isOffice: team.random.chance(0.5) };
  const wanted = { token: lock.token, lockKind: lock.isOffice ? LockKind.OFFICE : LockKind.EDITOR } as const;
  await team.expect(holder, `lock ${pathOf(file)}`, true, (_, files) => files.locks.lockFile(file.id, wanted));
  return (file.lock = lock);
}

async function unlock(team: Team, file: ModelFile): Promise<void> {
  const { holder, token } = must(file.lock, "the file is locked");
  await team.expect(holder, `unlock ${pathOf(file)}`, true, (_, files) => files.locks.unlockFile(file.id, token));
  file.lock = undefined;
}

/** Ends all editing sessions, whose locks would otherwise expire when the date advances. */
export async function closeEditors(team: Team): Promise<void> {
  for (const file of team.model.files) if (file.lock?.token !== undefined) await unlock(team, file);
}

const lockByHand: Step = async (team) => {
  const { model, random } = team;
  const held = model.files.filter(({ lock }) => lock !== undefined);
  if (held.length > 2) return unlock(team, random.pick(held));
  const isFree = ({ lock }: ModelFile): boolean => lock === undefined;
  const file = random.chance(0.4)
    ? await putObject(team, team.newName(expiringPrefix), 0)
    : await pickFile(team, isFree);
  const holder = random.pick(["owner", ...collaborators] as const);
  const isAllowed = mayEdit(model, holder, file.folderPath);
  await team.expect(holder, `lock ${pathOf(file)}`, isAllowed, (_, files) => files.locks.lockFile(file.id));
  if (isAllowed) file.lock = { holder };
};

/** Checks that the holder of a lock can no longer save after losing access, and breaks locks that may have returned. */
export async function breakUselessLocks(team: Team): Promise<void> {
  for (const file of team.model.files) {
    const { lock, formerHolders = [] } = file;
    file.formerHolders = formerHolders.filter((name) => !mayEdit(team.model, name, file.folderPath));
    if (file.state === "live" && file.formerHolders.length < formerHolders.length) await breakLock(team, file);
    if (lock === undefined || mayEdit(team.model, lock.holder, file.folderPath)) continue;
    await team.write(lock.holder, file, { isAllowed: false, token: lock.token ?? "" });
    [file.lock, file.formerHolders] = [undefined, [...file.formerHolders, lock.holder]];
  }
}

/** Removes a file's lock as its owner. */
export async function breakLock(team: Team, file: ModelFile): Promise<void> {
  await team.owner.call((_, files) => files.locks.break(file.id));
  file.lock = undefined;
}

async function putObject(team: Team, key: string, lockedHours: number): Promise<ModelFile> {
  const [bytes, sentAtMs] = [team.newContent(), team.nowMs()];
  const [digest, retainUntilMs] = [contentDigestOf(bytes), lockedHours && sentAtMs + lockedHours * hourMs];
  const lock = lockedHours > 0 ? { retentionMode: "COMPLIANCE", retainUntilMs } : undefined;
  const body = { lengthBytes: bytes.length, lock, describe: () => ({ etag: digest.repeat(2), metadata: {} }) };
  const stored = await team.owner.call((_, files) =>
    files.bucket(versionedBucket).put(key, { ...body, source: once(bytes) }),
  );
  const version = { digest, sentAtMs, retainUntilMs, isFromS3: true };
  return team.noteStored({ folderPath: versionedBucket, name: key }, stored, version);
}

/** Stores a version with a retention, and tries every way of deleting it. */
const putLockedObject: Step = async (team) => {
  const { random } = team;
  const fits = (file: ModelFile): boolean => file.folderPath === versionedBucket && file.lock === undefined;
  const key = random.chance(0.3) ? team.newName(expiringPrefix) : (await pickFile(team, fits, versionedBucket)).name;
  const file = await putObject(team, key, 3 + random.integer(30));
  const versionId = String(currentOf(file).id);
  const refuse = (what: string, work: Parameters<Team["owner"]["call"]>[0]) =>
    team.expect("owner", `${what} although ${pathOf(file)} has a retention`, false, work);
  await refuse("delete a version", async (_, files) => {
    const [result] = await files.bucket(versionedBucket).deleteMany([{ key, versionId }], { bypassesGovernance: true });
    if (result instanceof Error) throw result;
  });
  const id = random.pick([file.id, folderAt(team.model, versionedBucket).id]);
  await refuse("delete an item", (_, files) => files.remove({ id }, { isPermanent: true }));
  team.count("deletions refused by Object Lock");
};

const remove: Step = async (team) => {
  const { model, random } = team;
  const file = await pickFile(team, () => true);
  const name = random.pick(["owner", "owner", ...collaborators] as const);
  const [what, isAllowed] = [`delete ${pathOf(file)}`, mayChange(model, name, file)];
  if (file.folderPath === versionedBucket) {
    const hiddenAtMs = team.nowMs();
    const client = team.s3Client(name, versionedBucket);
    const isDone =
      (await client.attempt((_, files) => files.bucket(versionedBucket).delete(file.name))).kind === "done";
    if (isDone !== isAllowed) throw new Violation(`access: ${name} was ${isDone ? "" : "un"}able to ${what} with S3`);
    if (isDone) Object.assign(file, { state: "hidden", hiddenAtMs, lock: undefined });
  } else if (random.chance(0.5)) {
    if (await team.expect(name, what, isAllowed, (_, files) => files.remove({ id: file.id })))
      Object.assign(file, { state: "trashed", lock: undefined });
  } else {
    const mayPurge = isAllowed && name === "owner";
    if (await team.expect(name, what, mayPurge, (_, files) => files.remove({ id: file.id }, { isPermanent: true })))
      model.files = model.files.filter((other) => other !== file);
  }
};

/** Moves a file into or out of the restricted folder. */
const move: Step = async (team) => {
  const file = await pickFile(team, ({ folderPath, lock }) => isWithin(folderPath, openFolder) && lock === undefined);
  const { id, path } = folderAt(team.model, file.folderPath === openFolder ? restrictedFolder : openFolder);
  await team.owner.call((_, files) => files.move({ id: file.id }, { parent: { id } }, { consent }));
  file.folderPath = path;
  await breakUselessLocks(team);
};

/** Copies a file, so that files with different rules share their chunks. */
const copy: Step = async (team) => {
  const file = await pickFile(team, () => true);
  const [{ id, path }, name, sentAtMs] = [team.random.pick(team.model.folders), team.newName(), team.nowMs()];
  const { entry } = await team.owner.call((_, files) =>
    files.copy({ id: file.id }, { parent: { id }, name }, { consent }),
  );
  team.noteStored({ folderPath: path, name }, entry, { ...currentOf(file), sentAtMs, retainUntilMs: 0 });
};

/** Gives a person a role on a folder, or removes their share if `role` is undefined. */
export async function setShare(team: Team, folder: ModelFolder, name: Name, role?: "viewer" | "editor"): Promise<void> {
  const [entryId, granteeId] = [folder.id, team.person(name).caller.userId];
  if (role === undefined) {
    await team.owner.call((api) => api.removeShare({ entryId, granteeId }));
    delete folder.shares[name];
  } else {
    await team.owner.call((api) => api.setShares({ entryId, granteeIds: [granteeId], role: roles[role] }));
    folder.shares[name] = role;
  }
  await breakUselessLocks(team);
}

async function setRestricted(team: Team, folder: ModelFolder, isOn: boolean): Promise<void> {
  await team.owner.call((api) => api.setRestriction({ entryId: folder.id, isOn }));
  folder.isRestricted = isOn;
  await breakUselessLocks(team);
}

const changeAccess: Step = async (team) => {
  const { model, random } = team;
  const [folder, name] = [random.pick(model.folders), random.pick(collaborators)];
  if (folder.path.includes("/") && random.chance(0.5)) return setRestricted(team, folder, !folder.isRestricted);
  const isRevoked = folder.shares[name] !== undefined && random.chance(0.6);
  await setShare(team, folder, name, isRevoked ? undefined : random.pick(["viewer", "editor", "editor"] as const));
};

/** Changes three files and locks one of them. Then it rewinds their folder, which must put back only the others. */
const rewindAsOwner: Step = async (team) => {
  const { model, owner, random } = team;
  const top = random.pick([openFolder, versionedBucket]);
  const files: ModelFile[] = [];
  const fits = (file: ModelFile) => isWithin(file.folderPath, top) && file.lock === undefined && !files.includes(file);
  while (files.length < 3) files.push(await pickFile(team, fits, top));
  const [replaced, locked, deleted] = files as [ModelFile, ModelFile, ModelFile];
  const [former, fromMs] = [currentOf(replaced), await team.takeDate()];
  for (const file of [replaced, locked])
    await team.write(random.pick(names.filter((name) => mayEdit(model, name, file.folderPath))), file);
  await lockForEditing(team, locked, "owner");
  await owner.call((_, system) =>
    top === versionedBucket ? system.bucket(top).delete(deleted.name) : system.remove({ id: deleted.id }),
  );
  await owner.awaitRewind(await owner.startRewind({ entryId: folderAt(model, top).id, fromMs }));
  await noteRewound(team, replaced, { ...former, sentAtMs: Number(fromMs) });
  if (top === versionedBucket) await noteRewound(team, deleted, { ...currentOf(deleted), sentAtMs: Number(fromMs) });
  for (const file of files) await checkContentOf(team, file);
  team.count("files rewound", 2);
  team.count("locked files skipped by a rewind");
};

/** A collaborator changes two files and loses access to one of them. Their rewind must then leave that file alone. */
const rewindAsEditor: Step = async (team) => {
  const { model, random } = team;
  const [name, top, inner] = [
    random.pick(collaborators),
    folderAt(model, openFolder),
    folderAt(model, restrictedFolder),
  ];
  const pickIn = ({ path }: ModelFolder) =>
    pickFile(team, ({ folderPath, lock }) => folderPath === path && lock === undefined, path);
  const [outside, inside] = [await pickIn(top), await pickIn(inner)];
  await setShare(team, top, name, "editor");
  await setShare(team, inner, name, "editor");
  const [former, fromMs] = [currentOf(outside), await team.takeDate()];
  for (const file of [outside, inside]) await team.write(name, file);
  await setRestricted(team, inner, true);
  await setShare(team, inner, name, undefined);
  const person = team.person(name);
  const changer = { userId: person.caller.userId };
  await person.awaitRewind(await person.startRewind({ entryId: top.id, fromMs, changer }));
  await noteRewound(team, outside, { ...former, sentAtMs: Number(fromMs) });
  const { entry } = await team.owner.call((_, files) => files.stat({ id: inside.id }));
  if (entry.versionId !== currentOf(inside).id) throw new Violation(`access: ${name} has rewound ${pathOf(inside)}`);
  await checkContentOf(team, outside);
  await checkAccessTo(team, name, inside);
  await checkListings(team, name);
  team.count("files rewound");
};

/** A rewind stores the former content as a new version, whose id only the cluster knows. */
async function noteRewound(team: Team, file: ModelFile, former: ModelFile["versions"][number]): Promise<void> {
  const { entry } = await team.owner.call((_, files) => files.stat({ id: file.id }));
  team.noteStored(file, entry, { ...former, retainUntilMs: 0 });
}

const look: Step = async (team) => {
  const [name, file] = [team.random.pick(names.slice(1)), team.random.pick(team.model.files)];
  await checkContentOf(team, file);
  await checkAccessTo(team, name, file);
  await checkListings(team, name);
};

/** One round of work. The caller shuffles it. */
export const steps: readonly Step[] = [
  ...[store, store, edit, edit, edit, lockByHand, putLockedObject, remove, remove, move, copy],
  ...[changeAccess, changeAccess, rewindAsOwner, rewindAsEditor, look, look],
];
