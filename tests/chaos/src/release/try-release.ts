// A release leaves out many files of its libraries. These steps make it load every library that it still needs.
import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { OverviewService } from "@holdfast/proto/machines/v1/machines";
import {
  destroyAfterTest,
  type EdgeClient,
  freePort,
  LocalMachine,
  repository,
  signIn,
  waitFor,
} from "@holdfast/tests-harness";
import { expect, onTestFinished } from "vitest";
import { docxOf, pdfOf, run } from "../../../../packages/previews/src/testing/documents.ts";
import { pricesXlsx, talkPptx } from "../../../e2e/src/sample-documents.ts";

/** Emulated programs are about twenty times slower. */
const timeoutMs = 900_000;

/** Runs `holdfast start` until the test ends, by default with an account for `testUser`. Flags are added to `command`. */
export async function startRelease(
  command: readonly string[],
  dataPath: string,
  { hasAccount = true } = {},
): Promise<LocalMachine> {
  // A release must need none of the variables that the launcher and the test runner set.
  const unset = Object.fromEntries(Object.keys(process.env).map((name) => [name, undefined]));
  const environment = { ...unset, PATH: "/usr/sbin:/usr/bin:/sbin:/bin" };
  const program = (flags: readonly string[]) => ({ command: [...command, ...flags], environment });
  const options = { dataPath, program, timeoutMs, port: await freePort(), isWithoutUser: !hasAccount };
  const release = destroyAfterTest(new LocalMachine(options));
  // `unshare`, which starts the emulated release, does not pass SIGTERM on.
  onTestFinished(() => release.kill());
  await release.start().untilReady();
  expect(release.output()).toContain(`Holdfast is ready: ${release.origin}`);
  expect(release.output()).not.toMatch(/Building|Installing/);
  return release;
}

async function upload(client: EdgeClient, name: string, bytes: Uint8Array): Promise<bigint> {
  expect((await client.put(name, bytes)).status, name).toBe(201);
  return (await client.drive.getEntry({ path: `/${name}` })).entry?.entryId ?? 0n;
}

/** Uploads a file, and returns something that the gateway derives from it. */
async function derive(client: EdgeClient, name: string, bytes: Uint8Array, what: string): Promise<Buffer> {
  const url = `${client.origin}/api/v1/files/${await upload(client, name, bytes)}/${what}`;
  const request = () => fetch(url, { headers: { Authorization: `Bearer ${client.token}` } });
  let response = await request();
  // The gateway answers 429 while it is busy.
  await waitFor(name, async () => response.status !== 429 || (response = await request()).status !== 429, timeoutMs);
  const body = Buffer.from(await response.arrayBuffer());
  expect(response.status, `${name}: ${response.ok ? "" : body.toString()}`).toBe(200);
  return body;
}

async function checkPreviews(client: EdgeClient): Promise<void> {
  const samples = ["photo.avif", "photo.heic", "drawing.jxl", "layers.psd", "letter.odt", "song.mp3"];
  const files: Record<string, Uint8Array> = {
    "page.pdf": pdfOf(["A lighthouse"]),
    "letter.docx": docxOf(`<w:p>${run("A narwhal")}</w:p>`),
    "prices.xlsx": pricesXlsx,
    "talk.pptx": talkPptx,
    // A bitmap with one black pixel. Only ImageMagick decodes this format.
    "old.bmp": Buffer.concat([
      Buffer.from("BM"),
      Buffer.from(Uint32Array.of(58, 0, 54, 40, 1, 1, 0x18_0001, 0, 0, 0, 0, 0, 0, 0).buffer),
    ]),
  };
  for (const name of samples) files[name] = await readFile(path.join(repository, "packages/previews/testdata", name));
  for (const [name, bytes] of Object.entries(files))
    expect((await derive(client, name, bytes, "thumbnail")).toString("latin1", 8, 12), name).toBe("WEBP");

  const documents = {
    "note.rtf": Buffer.from(String.raw`{\rtf1\ansi A Lamp}`),
    "note.eml": Buffer.from("From: ada@example.org\r\nSubject: Hello\r\nMIME-Version: 1.0\r\n\r\nA Lamp\r\n"),
    "note.html": Buffer.from("<!doctype html><p>A Lamp</p>"),
    "more prices.xlsx": pricesXlsx,
  };
  for (const [name, bytes] of Object.entries(documents))
    expect((await derive(client, name, bytes, "text")).toString(), name).toContain("Lamp");
}

/** Checks the web app, the documentation, a transfer, previews, search, and the version in the cluster's status. */
export async function tryRelease({ origin }: LocalMachine, version: string): Promise<void> {
  const pages = { "/": "<script", "/help/": "Holdfast", "/third-party-notices.txt": "libvips" };
  for (const [page, words] of Object.entries(pages)) expect(await (await fetch(origin + page)).text()).toContain(words);

  const client = await signIn(origin);
  const bytes = randomBytes(10_000_000);
  const download = await client.get(await upload(client, "random.bin", bytes));
  expect(bytes.equals(Buffer.from(await download.arrayBuffer()))).toBe(true);
  const weak = client.admin.createUser({ email: "bob@example.org", password: "password1234" });
  await expect(weak).rejects.toThrow("too common");

  await checkPreviews(client);
  for (const [text, name] of Object.entries({ lighthouse: "page.pdf", narwhal: "letter.docx" })) {
    const search = async () => (await client.drive.search({ text })).entries.map(({ entry }) => entry?.name);
    await expect.poll(search, { timeout: timeoutMs, interval: 1000 }).toEqual([name]);
  }

  const overview = createClient(OverviewService, createConnectTransport({ baseUrl: origin, httpVersion: "1.1" }));
  const headers = { Authorization: `Bearer ${client.token}` };
  const versions = async () =>
    (await overview.getOverview({}, { headers })).machines.map(({ condition }) => condition?.version);
  await expect.poll(versions).toEqual([version]);
}
