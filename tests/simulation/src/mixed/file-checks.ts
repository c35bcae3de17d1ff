/** Compares the files of a mixed run, and everybody's access to them, with the model. */
import { callerAt } from "../../../../packages/gateway/src/fs/caller.ts";
import { Person, type Work } from "../rewind/person.ts";
import { Violation } from "../rewind/snapshot.ts";
import {
  currentOf,
  isWithin,
  mayBeDeleted,
  mayEdit,
  mayHaveExpired,
  mayRead,
  type ModelFile,
  type ModelVersion,
  type Name,
  names,
  pathOf,
  versionedBucket,
} from "./model.ts";
import { readDigest, type Team } from "./team.ts";

/** Checks all files and all people. */
export async function checkEverything(team: Team): Promise<void> {
  for (const file of [...team.model.files]) await checkContentOf(team, file);
  for (const name of names) {
    await checkListings(team, name);
    if (name !== "owner") for (const file of team.model.files) await checkAccessTo(team, name, file);
  }
}

/** Reads every version of a file as its owner. It updates the model with what the lifecycle rules have rightly deleted. */
export async function checkContentOf(team: Team, file: ModelFile): Promise<void> {
  const { owner, model } = team;
  const path = pathOf(file);
  if (file.state === "live") {
    const read = await owner.attempt(async (_, files, scope) =>
      readDigest(await files.open({ path: `/${path}` }), scope),
    );
    if (read.kind === "done") {
      if (read.value !== currentOf(file).digest) throw new Violation(`loss: ${path} has the wrong content`);
    } else if (mayHaveExpired(file, team.nowMs())) team.count("objects expired");
    else throw new Violation(`loss: ${path} cannot be read: ${read.error.message}`);
  }
  const kept: ModelVersion[] = [];
  for (const version of file.versions) {
    const read = await owner.attempt(async (_, files, scope) => {
      if (file.folderPath !== versionedBucket) return readDigest(await files.open({ id: file.id }, version.id), scope);
      return readDigest((await files.bucket(versionedBucket).open(file.name, String(version.id))).file, scope);
    });
    const what = `${version.retainUntilMs > team.nowMs() ? "locked " : ""}version ${version.id} of ${path}`;
    if (read.kind === "refused") {
      if (!mayBeDeleted(file, version, team.nowMs()))
        throw new Violation(`loss: ${what} is gone: ${read.error.message}`);
      team.count("older versions expired");
    } else if (read.value === version.digest) kept.push(version);
    else throw new Violation(`loss: ${what} has the wrong content`);
  }
  // The rules have visited this key if a newer version has expired.
  if (
    kept[0] === file.versions[0] &&
    kept.length < file.versions.length &&
    (kept[0]?.retainUntilMs ?? 0) > team.nowMs()
  )
    team.count("locked versions kept past their rule");
  if (kept.length === 0) model.files = model.files.filter((other) => other !== file);
}

function atDate(team: Team, name: Name, dateMs: number): Person {
  return new Person(team.deps, callerAt(team.person(name).caller, dateMs));
}

/** Tries to read a file in every way: directly, as an older version, in the past and through S3. */
export async function checkAccessTo(team: Team, name: Name, file: ModelFile): Promise<void> {
  const { model } = team;
  const { id, folderPath } = file;
  const [bucket = "", ...keyNames] = pathOf(file).split("/");
  const key = keyNames.join("/");
  const [person, s3Client, isReader] = [
    team.person(name),
    team.s3Client(name, bucket),
    mayRead(model, name, folderPath),
  ];
  const isDone = async (client: Person, way: string, isAllowed: boolean, work: Work<unknown>): Promise<boolean> => {
    const { kind } = await client.attempt(work);
    if (kind === "done" && !isAllowed) throw new Violation(`access: ${name} has read ${pathOf(file)} ${way}`);
    return kind === "done";
  };
  const isOpened = await isDone(person, "directly", isReader, (_, files) => files.open({ id }));
  if (isReader && !isOpened && file.state === "live" && !mayHaveExpired(file, team.nowMs()))
    throw new Violation(`${name} was unable to read ${pathOf(file)}`);
  if (await isDone(s3Client, "through S3", isReader, (_, files) => files.bucket(bucket).open(key)))
    team.count("reads through S3");
  const version = team.random.pick(file.versions);
  const isAllowed = version === currentOf(file) ? isReader : mayEdit(model, name, folderPath);
  const way = `in version ${version.id}`;
  await isDone(person, way, isAllowed, (_, files) => files.open({ id }, version.id));
  await isDone(s3Client, `${way} through S3`, isAllowed, (_, files) => files.bucket(bucket).open(key, `${version.id}`));
  const past = await atDate(team, name, version.storedAtMs).attempt((_, files) => files.open({ id }));
  if (past.kind === "done") {
    team.count("reads of the past");
    if (!(past.value.versionId === currentOf(file).id ? isReader : mayEdit(model, name, folderPath)))
      throw new Violation(`access: ${name} has read ${pathOf(file)} in the past`);
  }
  if (isReader) return;
  if (mayRead(model, name, bucket)) team.count("reads refused by a restriction");
  if (bucket.startsWith("restored")) team.count("reads refused in a restored folder");
}

/** Lists every folder now, in the past and through S3. No listing may name an item that the person cannot read. */
export async function checkListings(team: Team, name: Name): Promise<void> {
  const { model, random } = team;
  const items = [
    ...model.folders.map(({ id, path }) => ({ id, path, isReadable: mayRead(model, name, path) })),
    ...model.files.map((file) => ({
      id: file.id,
      path: pathOf(file),
      isReadable: mayRead(model, name, file.folderPath),
    })),
  ];
  const secrets = items.filter(({ isReadable }) => !isReadable);
  const past = atDate(team, name, random.pick(model.files.flatMap(({ versions }) => versions)).storedAtMs);
  for (const { id, path } of [...model.folders]) {
    for (const client of [team.person(name), past]) {
      const listing = await client.attempt((_, files) => files.listPage({ id }));
      const entries = listing.kind === "done" ? listing.value.entries : [];
      const seen = secrets.find((secret) => entries.some(({ entryId }) => entryId === secret.id));
      if (seen !== undefined)
        throw new Violation(`access: ${name} has listed ${seen.path}${client === past ? " in the past" : ""}`);
      if (name === "owner" && client !== past) checkNames(team, path, entries);
    }
    if (path.includes("/")) continue;
    const listing = await team.s3Client(name, path).attempt((_, files) => files.bucket(path).list());
    const keys = listing.kind === "done" ? listing.value.objects.map(({ key }) => `${path}/${key}`) : [];
    const seen = secrets.find((secret) => keys.some((key) => isWithin(key, secret.path)));
    if (seen !== undefined) throw new Violation(`access: ${name} has listed ${seen.path} through S3`);
  }
}

/** Checks that a folder has exactly the items of the model. */
function checkNames(team: Team, path: string, entries: readonly { readonly name: string }[]): void {
  const { model } = team;
  const files = model.files.filter(({ folderPath, state }) => folderPath === path && state === "live");
  const missing = files.find(
    (file) => !mayHaveExpired(file, team.nowMs()) && entries.every((e) => e.name !== file.name),
  );
  if (missing !== undefined) throw new Violation(`loss: ${pathOf(missing)} is not listed`);
  const knownPaths = [...files.map(pathOf), ...model.folders.map((folder) => folder.path)];
  const unknown = entries.find(({ name }) => !knownPaths.includes(`${path}/${name}`));
  if (unknown !== undefined) throw new Violation(`${path}/${unknown.name} should not exist`);
}
