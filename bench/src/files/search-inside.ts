import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { IndexState } from "@holdfast/proto/drive/v1/drive";
import { Role } from "@holdfast/proto/model/v1/model";
import {
  type EdgeClient,
  percentile,
  signIn,
  signInAsNewUser,
  spread,
  startLocalCluster,
  testUser,
} from "@holdfast/tests-harness";
import type { Measurement } from "../measurement.ts";
import { concurrently } from "./small-files.ts";

const peopleCount = 10;
const documentWords = 300;
const vocabularyWords = 50_000;
const uploadsMs = 10_000;
const withoutIndex = ["--search-index-bytes", "0"];

/** Returns the word with the given frequency rank, where 1 is the most frequent. */
function wordOf(rank: number): string {
  return `w${(rank * 7919 + 46_656).toString(36)}`;
}

/** Generates text whose word frequencies follow Zipf's law, as in natural language. */
function newText(): Uint8Array {
  const words = Array.from({ length: documentWords }, () => wordOf(Math.floor(vocabularyWords ** Math.random())));
  return Buffer.from(words.join(" "));
}

/**
 * Measures full-text search: the initial indexing of ten users' documents, its effect on uploads, and search latency.
 */
export async function measureSearchInside(documentCount: number): Promise<readonly Measurement[]> {
  const first = await startLocalCluster({ flags: withoutIndex });
  const restarted = async <T>(flags: readonly string[], work: (origin: string) => Promise<T>): Promise<T> => {
    const cluster = await startLocalCluster({ dataPath: first.dataPath, flags });
    return work(cluster.origin).finally(() => cluster.stop());
  };
  try {
    const emails = await fill(await signIn(first.origin), documentCount);
    await first.stop();
    const before = await restarted(withoutIndex, uploadsPerSecond);
    const { during, measurements } = await restarted([], (origin) => measureIndex(origin, emails, documentCount));
    const after = await restarted(withoutIndex, uploadsPerSecond);
    const detail = `${during} files/s; without the index ${before} before and ${after} after`;
    const value = (2 * during) / (before + after);
    return [
      { what: "search inside: speed of small uploads during the first indexing", value, unit: "x", detail },
      ...measurements,
    ];
  } finally {
    await first.destroy();
  }
}

/**
 * Creates the users and returns their addresses. Each user has two folders, and a tenth of everybody's documents are
 * shared with the first user.
 */
async function fill(admin: EdgeClient, documentCount: number): Promise<readonly string[]> {
  const emails: string[] = [];
  while (emails.length < peopleCount) {
    const { drive, share, email } = await signInAsNewUser(admin);
    const [sharedId = 0n, ownId = 0n] = await Promise.all(
      ["Shared", "Own"].map(async (name) => (await drive.createFolder({ name })).entry?.entryId),
    );
    if (emails.push(email) > 1)
      await share.setShares({ entryId: sharedId, granteeNames: emails.slice(0, 1), role: Role.VIEWER });
    const send = async (batch: number) => {
      const parentId = batch % 10 === 0 ? sharedId : ownId;
      const files = Array.from({ length: 50 }, (_, at) => ({
        parentId,
        name: `${batch}-${at}.txt`,
        content: newText(),
      }));
      await drive.putFiles({ files });
    };
    await concurrently(Math.ceil(documentCount / peopleCount / 50), send, 4);
  }
  return emails;
}

async function measureIndex(origin: string, emails: readonly string[], documentCount: number) {
  const startedAtMs = performance.now();
  const during = await uploadsPerSecond(origin);
  const people: EdgeClient[] = [];
  for (const email of emails) people.push(await signIn(origin, { email, password: testUser.password }));
  const whileFilling = await measureNewDocuments(people, "after the uploads, while the index fills");
  for (const { drive } of people)
    while ((await drive.search({ text: "nowhere" })).indexState !== IndexState.COMPLETE) await delay(500);
  const filledSeconds = Math.round((performance.now() - startedAtMs) / 1000);
  const metrics = await (await fetch(`${origin}/metrics`)).text();
  const sizeMegabytes = Math.round(Number(/^holdfast_search_index_bytes\S* (\S+)/m.exec(metrics)?.[1]) / 1e6);
  const [collaborator, ...others] = people;
  const measurements: Measurement[] = [
    {
      what: `search inside: first indexing of ${documentCount} documents`,
      value: filledSeconds,
      unit: "s",
      detail: `${sizeMegabytes} MB`,
    },
    await measureSearches(others, "a frequent word", (count) => wordOf(1 + (count % 10))),
    await measureSearches(others, "a middling word", (count) => wordOf(100 + count)),
    await measureSearches(others, "a rare word", (count) => wordOf(20_000 + count)),
    await measureSearches(others, "two words", (count) => `${wordOf(1 + (count % 10))} ${wordOf(20 + count)}`),
    await measureSearches(others, "a phrase", (count) => `"${wordOf(1 + (count % 10))} ${wordOf(1 + (count % 7))}"`),
    await measureSearches(
      collaborator === undefined ? [] : [collaborator],
      "any word, with shares of nine people",
      (count) => wordOf(1 + count ** 2),
    ),
    whileFilling,
    await measureNewDocuments(people, "with a complete index"),
  ];
  return { during, measurements };
}

async function measureSearches(
  people: readonly EdgeClient[],
  what: string,
  textOf: (count: number) => string,
): Promise<Measurement> {
  const durationsMs: number[] = [];
  for (let count = 0; count < 200; count++) {
    const askedAtMs = performance.now();
    await people[count % people.length]?.drive.search({ text: textOf(count) });
    durationsMs.push(performance.now() - askedAtMs);
  }
  const value = Math.round(percentile(durationsMs, 0.99));
  return { what: `search inside: ${what}`, value, unit: "ms p99", detail: spread(durationsMs) };
}

async function measureNewDocuments(people: readonly EdgeClient[], when: string): Promise<Measurement> {
  const durationsMs: number[] = [];
  for (const person of people) {
    const text = `new${randomBytes(8).toString("hex")}`;
    await (await person.put(`${randomBytes(4).toString("hex")}.txt`, Buffer.from(text))).text();
    const storedAtMs = performance.now();
    while ((await person.drive.search({ text })).entries.length === 0) await delay(50);
    durationsMs.push(performance.now() - storedAtMs);
  }
  const value = Math.round(Math.max(...durationsMs));
  return {
    what: `search inside: until a new document is found, ${when}`,
    value,
    unit: "ms at most",
    detail: spread(durationsMs),
  };
}

/**
 * Measures the upload rate of 16 clients, and then deletes the uploaded documents. The first third of the time is a
 * warm-up.
 */
async function uploadsPerSecond(origin: string): Promise<number> {
  const client = await signIn(origin);
  const parentId = (await client.drive.createFolder({ name: "Uploads" })).entry?.entryId ?? 0n;
  const text = newText();
  const fromMs = performance.now() + uploadsMs / 2;
  let [sentCount, timedCount] = [0, 0];
  await concurrently(16, async () => {
    while (performance.now() < fromMs + uploadsMs) {
      const name = `${sentCount++}.txt`;
      const response = await client.put(name, Buffer.concat([text, Buffer.from(` ${name}`)]), { parentId });
      const body = await response.text();
      if (!response.ok) throw new Error(`HTTP ${response.status}: ${body}`);
      if (performance.now() > fromMs) timedCount++;
    }
  });
  await client.drive.purgeEntry({ entryId: parentId });
  return Math.round((timedCount * 1000) / uploadsMs);
}
