import { existsSync } from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { IndexState } from "@holdfast/proto/drive/v1/drive";
import { Role } from "@holdfast/proto/model/v1/model";
import {
  type EdgeClient,
  type LocalMachine,
  percentile,
  signIn,
  signInAsNewUser,
  smallestCluster,
  spread,
  startLocalCluster,
  testUser,
} from "@holdfast/tests-harness";
import { concurrently } from "../files/small-files.ts";
import { cpuSeconds, type Measurement } from "../measurement.ts";
import { readCorpus } from "./corpus.ts";
import { SampleTexts } from "./sample-texts.ts";

const peopleCount = 10;
const folderFiles = 50;
const searchesOfEachKind = 50;

const kinds: Readonly<Record<string, (texts: SampleTexts) => string>> = {
  "a word": (texts) => texts.word(),
  "a long word": (texts) => texts.word(10),
  "a prefix of 1 to 4 letters": (texts) => texts.word(6).slice(0, 1 + texts.below(4)),
  "the end of a compound": (texts) => texts.word(12).slice(-7),
  "two words": (texts) => `${texts.word()} ${texts.word()}`,
  "a word and a prefix of 3 letters": (texts) => `${texts.word()} ${texts.word(6).slice(0, 3)}`,
  "three words": (texts) => `${texts.word()} ${texts.word(6)} ${texts.word(8)}`,
  "a phrase": (texts) => `"${texts.passage(2)}"`,
  "a number": (texts) => `0${100 + texts.below(900)}${texts.below(2) === 0 ? " " : ""}${100 + texts.below(900)}`,
};

/**
 * Measures searches among documents with natural words, names and folders, which belong to ten users. The filled
 * cluster stays in `folder`, so that later runs take only a minute.
 */
export async function measureSearchLatency(folder: string, documentCount: number): Promise<readonly Measurement[]> {
  const files = await readCorpus(folder);
  const dataPath = path.resolve(folder, `cluster-${documentCount}`);
  const emailsFile = `${dataPath}.json`;
  if (!existsSync(emailsFile)) await rm(dataPath, { recursive: true, force: true });
  const cluster = await startLocalCluster({ dataPath, flags: smallestCluster });
  try {
    if (!existsSync(emailsFile)) {
      const emails = await fill(await signIn(cluster.origin), new SampleTexts(files, 1), documentCount);
      await writeFile(emailsFile, JSON.stringify(emails));
    }
    const people: EdgeClient[] = [];
    for (const email of JSON.parse(await readFile(emailsFile, "utf8")) as string[])
      people.push(await signIn(cluster.origin, { email, password: testUser.password }));
    for (const { drive } of people)
      while ((await drive.search({ text: "nowhere" })).indexState !== IndexState.COMPLETE) await delay(500);
    const metrics = await (await fetch(`${cluster.origin}/metrics`)).text();
    const indexBytes = Number(/^holdfast_search_index_bytes\S* (\S+)/m.exec(metrics)?.[1]);
    const texts = new SampleTexts(files, 2);
    // The first round only warms up the processes.
    await measureKinds(cluster, people, texts, "");
    return [
      { what: `search latency: index of ${documentCount} documents`, value: indexBytes / 1e6, unit: "MB" },
      ...(await measureKinds(cluster, people.slice(1), texts, "own files")),
      ...(await measureKinds(cluster, people.slice(0, 1), texts, "with shares of nine people")),
    ];
  } finally {
    await cluster.stop();
  }
}

/** Creates the users and returns their addresses. A tenth of everybody's documents are shared with the first user. */
async function fill(admin: EdgeClient, texts: SampleTexts, documentCount: number): Promise<readonly string[]> {
  const emails: string[] = [];
  while (emails.length < peopleCount) {
    const { drive, share, email } = await signInAsNewUser(admin);
    const mkdir = async (name: string, parentId = 0n) =>
      (await drive.createFolder({ name, parentId })).entry?.entryId ?? 0n;
    const [sharedId, ownId] = [await mkdir("Shared"), await mkdir("Own")];
    if (emails.push(email) > 1)
      await share.setShares({ entryId: sharedId, granteeNames: emails.slice(0, 1), role: Role.VIEWER });
    const send = async (batch: number) => {
      const documents = Array.from({ length: folderFiles }, (_, at) => ({
        content: Buffer.from(texts.document()),
        name: `${texts.word(6)} ${texts.word(6)} ${at}.txt`,
      }));
      const parentId = await mkdir(`${texts.word(6)} ${batch}`, batch % 10 === 0 ? sharedId : ownId);
      await drive.putFiles({ files: documents.map((file) => ({ ...file, parentId })) });
    };
    await concurrently(Math.ceil(documentCount / peopleCount / folderFiles), send, 4);
  }
  return emails;
}

async function measureKinds(cluster: LocalMachine, people: readonly EdgeClient[], texts: SampleTexts, who: string) {
  const measurements: Measurement[] = [];
  const allMs: number[] = [];
  for (const [kind, textOf] of Object.entries(kinds)) {
    const durationsMs: number[] = [];
    const cpuBeforeSeconds = await cpuSeconds(cluster);
    for (let count = 0; count < (who === "" ? 10 : searchesOfEachKind); count++) {
      texts.changeLanguage();
      const text = textOf(texts);
      const askedAtMs = performance.now();
      await people[count % people.length]?.drive.search({ text });
      durationsMs.push(performance.now() - askedAtMs);
    }
    const cpuMs = (((await cpuSeconds(cluster)) - cpuBeforeSeconds) * 1000) / durationsMs.length;
    const detail = `${spread(durationsMs)}; ${Math.round(cpuMs)} ms of processor time each`;
    measurements.push({ what: `${who}: ${kind}`, value: percentile(durationsMs, 0.5), unit: "ms p50", detail });
    allMs.push(...durationsMs);
  }
  return [
    ...measurements,
    { what: `${who}: all`, value: percentile(allMs, 0.99), unit: "ms p99", detail: spread(allMs) },
  ];
}
