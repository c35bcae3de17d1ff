import { sharedWithMeId } from "@holdfast/base";
import { Role } from "@holdfast/proto/model/v1/model";
import {
  type EdgeClient,
  type LocalMachine,
  percentile,
  signIn,
  signInAsNewUser,
  spread,
} from "@holdfast/tests-harness";
import type { Measurement } from "../measurement.ts";

const entriesPerShare = 100;
const filesPerRequest = 250;
const granteesPerRequest = 100;
/** The number of concurrent requests that are used to fill the cluster with test data. */
const fillerCount = 8;

/** Runs one trial. Only the request that it passes to `timed` is measured. */
type Trial = (timed: (request: () => Promise<unknown>) => Promise<void>, round: number) => Promise<void>;

/**
 * Measures the cost of sharing at the gateway in three cases: a user with `shareCount` shares, a share with
 * `shareCount` users, and a shared folder with 100 × `shareCount` items. Each measurement alternates with its baseline.
 */
export async function measureSharing(cluster: LocalMachine, shareCount: number): Promise<readonly Measurement[]> {
  const entryCount = shareCount * entriesPerShare;
  const owner = await signIn(cluster.origin);
  const [collaborator, other] = [await signInAsNewUser(owner), await signInAsNewUser(owner)];
  const [collaboratorId, otherId] = [await userIdOf(collaborator), await userIdOf(other)];
  const { large, small, crowded, projects } = await fill(owner, shareCount);
  const share = (entryId: bigint, granteeId: bigint) =>
    owner.share.setShares({ entryId, granteeIds: [granteeId], role: Role.EDITOR });
  await inParallel([large, crowded, ...projects], (entryId) => share(entryId, collaboratorId));

  let changeCount = 0;
  const rounds = Math.min(300, shareCount);
  const compare = async (what: string, measured: Trial, [base, baseline]: readonly [string, Trial]) => {
    console.log(`sharing: ${what} ...`);
    const [durationsMs = [], baselineMs = []] = await byTurns([measured, baseline], rounds);
    const ratio = percentile(durationsMs, 0.5) / percentile(baselineMs, 0.5);
    const detail = `${spread(durationsMs)} against ${spread(baselineMs)}`;
    return { what: `sharing: ${what}`, value: Math.round(100 * ratio), unit: `% of ${base}`, detail };
  };
  const listing =
    ({ drive }: EdgeClient, folderId: bigint, length = 1): Trial =>
    (timed, round) =>
      timed(() => drive.listFolder({ folderId, offset: (round * 104_729) % length }));
  const stat =
    ({ drive }: EdgeClient, pathOf: (round: number) => string): Trial =>
    (timed, round) =>
      timed(() => drive.getEntry({ path: pathOf(round) }));
  const changing =
    (entryId: bigint, what: "sharing" | "revoking"): Trial =>
    async (timed) => {
      const steps = {
        sharing: () => share(entryId, otherId),
        revoking: () => owner.share.removeShare({ entryId, granteeId: otherId }),
      };
      for (const [name, step] of Object.entries(steps)) await (name === what ? timed(step) : step());
    };
  const afterChange =
    (trial: Trial): Trial =>
    async (timed, round) => {
      const parentId = projects[round % projects.length] ?? 0n;
      await owner.drive.putFiles({ files: [{ parentId, name: `change ${++changeCount}` }] });
      await trial(timed, round);
    };
  const projectPath = (round: number) => `/${projectName(round % projects.length)}`;
  const own = "the owner's";
  const measurements = [
    await compare(`a page of a folder with ${entryCount} entries`, listing(collaborator, large, entryCount), [
      own,
      listing(owner, large, entryCount),
    ]),
    await compare(`listing a folder that is shared with ${shareCount} people`, listing(collaborator, crowded), [
      own,
      listing(owner, crowded),
    ]),
    await compare(
      `a path below "Shared with me" with ${shareCount} shares`,
      stat(collaborator, (round) => `/Shared with me${projectPath(round)}`),
      [own, stat(owner, projectPath)],
    ),
  ];
  for (const [when, prepare] of [
    ["", (trial: Trial) => trial],
    [", just after a change in one", afterChange],
  ] as const)
    measurements.push(
      await compare(
        `a page of "Shared with me" with ${shareCount} shares${when}`,
        prepare(listing(collaborator, BigInt(sharedWithMeId))),
        ["a folder's", listing(owner, large)],
      ),
      await compare(`the root with ${shareCount} shares${when}`, prepare(listing(collaborator, collaborator.rootId)), [
        "one without",
        listing(other, other.rootId),
      ]),
    );
  const folders = { [`with ${entryCount} entries`]: large, [`that ${shareCount} people have`]: crowded };
  for (const [which, entryId] of Object.entries(folders))
    for (const what of ["sharing", "revoking"] as const)
      measurements.push(
        await compare(`${what} a folder ${which}`, changing(entryId, what), ["an empty one", changing(small, what)]),
      );
  return measurements;
}

/** All names start with the same word, as the names of one user's folders often do. */
function projectName(number: number): string {
  return `Project ${number}`;
}

async function fill({ drive, admin, share }: EdgeClient, shareCount: number) {
  const folder = async (name: string) => (await drive.createFolder({ name })).entry?.entryId ?? 0n;
  const addFiles = async (parentId: bigint, count: number): Promise<void> => {
    await inParallel(batchesOf(numbers(count), filesPerRequest), async (batch) => {
      const { results } = await drive.putFiles({
        files: batch.map((number) => ({ parentId, name: `file ${number}` })),
      });
      const { error } = results.find((result) => result.error !== undefined) ?? {};
      if (error !== undefined) throw new Error(`A file was not stored: ${error.message}`);
    });
  };
  const [large, small, crowded] = [await folder("Large"), await folder("Small"), await folder("Crowded")];
  console.log(`sharing: storing ${shareCount * entriesPerShare} files ...`);
  await addFiles(large, shareCount * entriesPerShare);
  await addFiles(crowded, 200);
  const projects = await inParallel(numbers(shareCount), (number) => folder(projectName(number)));
  console.log(`sharing: inviting ${shareCount} people ...`);
  // Invited users need no password. Hashing passwords would take longer than the rest of the setup.
  const userIds = await inParallel(numbers(shareCount), async (number) => {
    const invitation = { email: `person-${number}@example.org`, pageUrl: "http://127.0.0.1/" };
    return (await admin.inviteUser(invitation)).userId;
  });
  for (const granteeIds of batchesOf(userIds, granteesPerRequest))
    await share.setShares({ entryId: crowded, granteeIds, role: Role.VIEWER });
  return { large, small, crowded, projects };
}

/**
 * Returns the durations of each trial in ms. The trials run in a different order in every round. An extra 10% of rounds
 * run first as a warm-up.
 */
async function byTurns(trials: readonly Trial[], rounds: number): Promise<readonly (readonly number[])[]> {
  const runs = trials.map((trial) => ({ trial, durationsMs: [] as number[] }));
  for (let round = 0; round < 1.1 * rounds; round++)
    for (const { trial, durationsMs } of round % 2 === 0 ? runs : runs.toReversed())
      await trial(async (request) => {
        const startMs = performance.now();
        await request();
        durationsMs.push(performance.now() - startMs);
      }, round);
  return runs.map(({ durationsMs }) => durationsMs.slice(-rounds));
}

async function userIdOf({ drive }: EdgeClient): Promise<bigint> {
  return (await drive.getEntry({ path: "/" })).entry?.ownerId ?? 0n;
}

async function inParallel<T, R>(items: readonly T[], work: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  const left = items.entries();
  const takeNext = async (): Promise<void> => {
    for (const [position, item] of left) results[position] = await work(item);
  };
  await Promise.all(numbers(fillerCount).map(takeNext));
  return results;
}

function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, number) => number);
}

function batchesOf<T>(items: readonly T[], size: number): T[][] {
  return numbers(Math.ceil(items.length / size)).map((batch) => items.slice(batch * size, (batch + 1) * size));
}
