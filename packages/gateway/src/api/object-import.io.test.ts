/** The import service names buckets instead of entries, so it has its own access table. */
import { errorKinds } from "@holdfast/base";
import type { ErrorDetail } from "@holdfast/proto/errors/v1/errors";
import { ObjectImportService } from "@holdfast/proto/imports/v1/objects";
import { Role } from "@holdfast/proto/model/v1/model";
import { TeamAdminService } from "@holdfast/proto/sharing/v1/teams";
import { afterAll, beforeAll, expect, test } from "vitest";
import { newName, newPerson, type Person } from "../testing/access-table/scene.ts";
import { apiOf } from "../testing/calls.ts";
import { clientOf, errorKindOf, outcomeOf } from "../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";

const bucket = "vault";
let edge: HttpGateway;
let bucketId: bigint;
let owner: ReturnType<typeof importsOf>;

const importsOf = (credential: string) => clientOf(edge, ObjectImportService, credential);
const versionOf = (more: object = {}) => ({
  key: newName(),
  originId: "a",
  etag: "e",
  terms: { originalAtMs: 5n },
  ...more,
});

beforeAll(async () => {
  edge = await startHttpGateway();
  owner = importsOf(edge.bearer.Authorization.slice("Bearer ".length));
  await owner.prepareBucket({ bucket, hasObjectLock: true });
  await owner.finishBucket({ bucket, versioning: { defaultMode: "GOVERNANCE", defaultDays: 1 } });
  bucketId = BigInt((await edge.gateway.files(edge.caller, edge.scope()).bucket(bucket).stat()).entryId);
});
afterAll(async () => edge.stop());

function appPassword(
  { caller }: Pick<Person, "caller">,
  folderId: bigint,
  rights: object = { mayDeletePermanently: true },
): Promise<string> {
  return edge.gateway.appPasswords.create(
    caller,
    { name: newName(), isReadOnly: false, folderId, lifetimeMs: 0n, ...rights },
    edge.scope(),
  );
}

async function collaborator(role: Role): Promise<string> {
  const person = await newPerson(edge);
  const share = (given: Role) =>
    apiOf(edge.gateway, edge.caller, edge.scope()).setShares({
      entryId: bucketId,
      granteeIds: [person.caller.userId],
      role: given,
    });
  // Only an editor can create an app password that may write to the folder.
  await share(Role.EDITOR);
  const credential = await appPassword(person, bucketId);
  await share(role);
  return credential;
}

/** Fails the test unless a request was refused for lack of access, so that a fault never counts as a refusal. */
function expectRefusal(kind: string | undefined): false {
  expect(kind).toBeOneOf(["denied", "notFound"]);
  return false;
}

const refused = (thrown: unknown) => expectRefusal(errorKindOf(thrown));
const isDone = (request: Promise<unknown>) => request.then(() => true, refused);
const isFirstDone = (batch: Promise<{ readonly results: readonly { readonly error?: ErrorDetail | undefined }[] }>) =>
  batch.then(
    ({ results: [first] }) => first?.error === undefined || expectRefusal(errorKinds[first.error.kind - 1]),
    refused,
  );

/** Returns the letters of the requests that take effect. */
async function allowedWith(credential: string): Promise<string> {
  const client = importsOf(credential);
  const isStored = (item: object) => isFirstDone(client.importObjects({ bucket, items: [item] }));
  const existing = versionOf();
  const itemId = (await owner.importObjects({ bucket, items: [{ version: existing }] })).results[0]?.itemId ?? 0n;
  const large = versionOf();
  // A caller who cannot start an upload still tries the remaining steps, with an id that does not exist.
  const started = await client.startObjectUpload({ bucket, version: large }).catch(refused);
  const uploadId = started === false ? "0".repeat(32) : started.uploadId;
  const query = new URLSearchParams({ bucket, key: large.key, upload: uploadId, part: "1" });
  const headers = { Authorization: `Bearer ${credential}` };
  await fetch(`${edge.origin}/api/v1/imported-parts?${query}`, { method: "PUT", headers, body: "part" });
  const partSha256s = [new Uint8Array(await crypto.subtle.digest("SHA-256", Buffer.from("part")))];
  const taggingXml = Buffer.from(`<Tagging><TagSet><Tag><Key>${newName()}</Key></Tag></TagSet></Tagging>`);
  const outcomes = {
    r: await isDone(client.listOrigins({ bucket })),
    a: await isStored({ version: versionOf() }),
    m: await isStored({ version: versionOf(), isDeleteMarker: true }),
    u: await isDone(client.completeObjectUpload({ bucket, uploadId, version: large, partSha256s })),
    t: await isDone(client.updateObject({ bucket, key: existing.key, itemId, tags: [{ name: "a" }] })),
    s: await isFirstDone(client.finishBucket({ bucket, taggingXml, overwrites: true })),
    l: await isStored({ version: versionOf({ lock: { hasLegalHold: true } }) }),
    h: await isDone(client.updateObject({ bucket, key: existing.key, itemId, lock: { hasLegalHold: true } })),
  };
  return Object.entries(outcomes)
    .flatMap(([letter, isAllowed]) => (isAllowed ? letter : []))
    .join("");
}

// r: list, a: add, m: delete marker, u: upload in parts, t: tags, s: bucket settings, l: locked object, h: legal hold
test.each([
  ["the owner's app password", "ramutslh", () => appPassword(edge, 0n)],
  ["the owner's app password for the folder", "ramuts", () => appPassword(edge, bucketId)],
  ["the owner's read-only app password", "r", () => appPassword(edge, 0n, { isReadOnly: true })],
  ["the owner's restricted app password", "r", () => appPassword(edge, 0n, {})],
  ["an editor", "rt", () => collaborator(Role.EDITOR)],
  ["a viewer", "r", () => collaborator(Role.VIEWER)],
  ["a stranger", "", async () => (await newPerson(edge)).token],
  [
    "the owner's app password for another folder",
    "",
    async () =>
      appPassword(
        edge,
        (await edge.gateway.files(edge.caller, edge.scope()).mkdir({ parent: { id: 0n }, name: "other" })).entryId,
      ),
  ],
])("%s may do %j", async (_, letters, credentialOf) => {
  expect(await allowedWith(await credentialOf())).toBe(letters);
});

test("attributes that S3 would refuse are refused, and the rest of the batch is stored", async () => {
  const withHeader = (name: string, value: string) => ({ metadata: { headers: [{ name, value }] } });
  const versions = [
    withHeader("content-type", "a\nb"),
    withHeader("x-amz-meta-a", "€"),
    { etag: 'a"b' },
    { metadata: { tags: [{ name: "" }] } },
    { terms: { originalAtMs: 2n ** 50n } },
    withHeader("x-amz-meta-a", "é"),
  ].map((more) => ({ version: versionOf(more) }));
  const { results } = await owner.importObjects({ bucket, items: versions });
  expect(results.map(({ error }) => error && errorKinds[error.kind - 1])).toEqual([
    ...Array<string>(5).fill("invalidArgument"),
    undefined,
  ]);
});

test("only a user who has just entered their password can weaken a lock or a default retention", async () => {
  const lock = { retentionMode: "GOVERNANCE", retainUntilMs: BigInt(Date.now() + 3_600_000), hasLegalHold: true };
  const version = versionOf({ lock });
  const itemId = (await owner.importObjects({ bucket, items: [{ version }] })).results[0]?.itemId ?? 0n;
  const versioning = { defaultMode: "GOVERNANCE", defaultDays: 2 };
  const outcomesOf = async (client: typeof owner) => [
    await outcomeOf(client, "updateObject", {
      bucket,
      key: version.key,
      itemId,
      lock: { ...lock, hasLegalHold: false },
    }),
    await outcomeOf(client, "updateObject", { bucket, key: version.key, itemId, lock: { hasLegalHold: true } }),
    (await client.finishBucket({ bucket, versioning, overwrites: true })).results[0]?.error === undefined,
  ];
  expect(await outcomesOf(importsOf(await appPassword(edge, 0n)))).toEqual(["passwordNeeded", "passwordNeeded", false]);
  expect(await outcomesOf(owner)).toEqual(["done", "done", true]);
});

test("only a manager can import into a team folder", async () => {
  const [manager, editor] = [await newPerson(edge), await newPerson(edge)];
  const teams = clientOf(edge, TeamAdminService, edge.bearer.Authorization.slice("Bearer ".length));
  const { entryId } = await teams.createTeamFolder({ name: "crew", managerName: manager.caller.email });
  const share = { entryId, granteeIds: [editor.caller.userId], role: Role.EDITOR };
  await apiOf(edge.gateway, manager.caller, edge.scope()).setShares(share);
  const name = { bucket: `crew-team-${entryId}` };
  const outcomesOf = async ({ token }: Person) => [
    await outcomeOf(importsOf(token), "prepareBucket", name),
    (await importsOf(token).importObjects({ ...name, items: [{ version: versionOf() }] })).results[0]?.error?.kind,
  ];
  expect(await outcomesOf(manager)).toEqual(["done", undefined]);
  expect(await outcomesOf(editor)).toEqual(["denied", errorKinds.indexOf("denied") + 1]);
});
