/** Compares what health and `fsck` claim with what the disk walker finds. */
import { randomBytes } from "node:crypto";
import { rm, truncate } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { EdgeSession } from "../workload/edge-session.ts";
import type { DiskSurvey, FoundReplica } from "./chunk-walker.ts";
import type { WantedChunk } from "./replicas-check.ts";

const destroyedFilesMax = 5;
/** The leader caches its counts of chunks for a second. */
const staleMsMax = 5000;
const redundancyKinds = new Set(["copies_short", "no_redundancy", "chunks_missing"]);

export interface HealthClaimsOptions {
  readonly session: EdgeSession;
  readonly walk: () => Promise<DiskSurvey>;
  readonly wanted: readonly WantedChunk[];
  readonly shape: { readonly chunkSizeBytes: number; readonly replication: number };
  readonly timeoutMs: number;
  readonly report: (line: string) => void;
}

/**
 * Destroys replica files on a running node while repair is paused, and returns the claims that the disks contradict.
 * Call it when the walker has found all replicas. When it returns, health has reported the end of the repair.
 */
export async function findFalseClaims(options: HealthClaimsOptions): Promise<readonly string[]> {
  const { session, walk, timeoutMs, report } = options;
  await setPaused(session, { isBalancePaused: true });
  // A fault may have deleted replicas that no client has read since. They must be repaired before the count begins.
  await poll(
    () => runFsck(options),
    (count) => count === 0,
    timeoutMs,
  );
  const before = await poll(() => readHealth(session), isSettled, timeoutMs);
  if (!isSettled(before)) return [`all replicas are on the disks, but health says ${JSON.stringify(before)}`];
  await setPaused(session, { isRepairPaused: true });
  const intact = await walk();
  const victims = chooseVictims(intact, options);
  for (const [position, { path }] of victims.entries()) await (position === 1 ? truncate(path, 100) : rm(path));
  const countShort = (survey: DiskSurvey): number =>
    victims.filter(({ chunkId }) => countFiles(survey, chunkId) < countFiles(intact, chunkId)).length;

  const fsckCount = await runFsck(options);
  const shortCount = countShort(await walk());
  // A lost member also reduces the redundancy of the other chunks in its stripe.
  const agrees = (count: number): boolean => (intact.indexes.size > 0 ? count >= shortCount : count === shortCount);
  const isTrue = ({ under, isWarning }: Health): boolean => agrees(under) && isWarning === shortCount > 0;
  const during = await poll(() => readHealth(session), isTrue, staleMsMax);
  const counts = `the walker finds ${shortCount} short chunks, fsck ${fsckCount} and health ${during.under}`;
  report(`${victims.length} replica files destroyed; ${counts}`);
  const found = agrees(fsckCount) && isTrue(during) ? [] : [`${counts} (warning: ${during.isWarning})`];

  await setPaused(session, { isRepairPaused: false });
  const after = await poll(() => readHealth(session), isSettled, timeoutMs);
  const leftCount = countShort(await walk());
  if (leftCount > 0 || !isSettled(after))
    found.push(
      `after the repair, the walker finds ${leftCount} short chunks, and health says ${JSON.stringify(after)}`,
    );
  return found;
}

/** Chooses files of one node. Packs and chunks that wait for a stripe are left out, because they may be replaced. */
function chooseVictims(survey: DiskSurvey, { wanted, shape }: HealthClaimsOptions): readonly FoundReplica[] {
  const files = [...new Set(wanted.map(({ sha256 }) => sha256))]
    .map((sha256) => survey.replicas.get(sha256) ?? [])
    // If an upload was repeated, the walker cannot tell which of the equal chunks the file uses.
    .filter((replicas) => new Set(replicas.map(({ chunkId }) => chunkId)).size === 1)
    .filter((replicas) => replicas.length === (survey.indexes.size > 0 ? 1 : shape.replication))
    .flat()
    .filter(({ sizeBytes }) => sizeBytes === shape.chunkSizeBytes);
  return files.filter(({ node }) => node === files[0]?.node).slice(0, destroyedFilesMax);
}

function countFiles(survey: DiskSurvey, chunkId: string): number {
  return [...survey.replicas.values()].flat().filter((replica) => replica.chunkId === chunkId).length;
}

interface Health {
  readonly under: number;
  readonly isWarning: boolean;
}

function isSettled({ under, isWarning }: Health): boolean {
  return under === 0 && !isWarning;
}

async function readHealth(session: EdgeSession): Promise<Health> {
  const { status, problems } = await session.ask(({ gateway, signal }) =>
    gateway.overview.getOverview({ withStatus: true }, { signal }),
  );
  const isWarning = problems.some(({ kind }) => redundancyKinds.has(kind));
  return { under: Number(status?.chunks?.under), isWarning };
}

/** Returns the number of chunks with reduced redundancy from the first answer in which `fsck` claims to be finished. */
async function runFsck({ session, timeoutMs }: HealthClaimsOptions): Promise<number> {
  const checkId = randomBytes(16).toString("hex");
  const read = () => session.ask(({ gateway, signal }) => gateway.fsck.getFsckStatus({ checkId }, { signal }));
  const status = await poll(read, ({ checkingNodes }) => checkingNodes.length === 0, timeoutMs);
  if (status.checkingNodes.length > 0) throw new Error(`fsck still waits for ${status.checkingNodes.join(", ")}`);
  return Number(status.reducedChunkCount);
}

async function setPaused(
  session: EdgeSession,
  value: { readonly isRepairPaused: boolean } | { readonly isBalancePaused: boolean },
): Promise<void> {
  const command = { command: { case: "setHousekeeping", value } } as const;
  const request = { requestId: randomBytes(16).toString("hex"), command };
  await session.ask(({ gateway, signal }) => gateway.admin.changeFleet(request, { signal }));
}

/** Returns the first value that is accepted, or the last value when the time is up. */
async function poll<T>(read: () => Promise<T>, accepts: (value: T) => boolean, timeoutMs: number): Promise<T> {
  const untilMs = performance.now() + timeoutMs;
  for (; ; await delay(250)) {
    const value = await read();
    if (accepts(value) || performance.now() > untilMs) return value;
  }
}
