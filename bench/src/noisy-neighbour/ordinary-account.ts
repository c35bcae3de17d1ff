import { randomBytes, randomFillSync } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { type EdgeClient, waitFor } from "@holdfast/tests-harness";
import { Connection } from "../versus/connection.ts";
import { DriveRequests } from "./drive-requests.ts";

export const shortRequests = ["list a folder", "upload 16 KiB", "download 16 KiB", "text of a file", "search"] as const;
export const largeTransfers = ["upload 20 MB", "download 20 MB"] as const;
export type RequestKind = (typeof shortRequests | typeof largeTransfers)[number];

/** One request. `failure` says why it failed, or that its answer was wrong. */
export interface Sample {
  readonly kind: RequestKind;
  readonly durationMs: number;
  readonly failure?: string;
}

const pauseMs = 20;
const largePauseMs = 2500;
const word = "aardvark";

/** The account whose requests are timed. It makes one request at a time, so that its own requests do not compete. */
export class OrdinaryAccount {
  readonly #origin: string;
  readonly #drive: DriveRequests;
  readonly #contents = { small: randomBytes(16_384), large: randomBytes(20e6) };
  readonly #ids = { folder: "", note: "", small: "", large: "" };
  #roundCount = 0;

  constructor({ origin, token }: EdgeClient) {
    this.#origin = origin;
    this.#drive = new DriveRequests(token);
  }

  /** Stores a folder with 50 files and a text file, and waits until search finds the text. */
  async prepare(): Promise<void> {
    using connection = await Connection.open(this.#origin);
    await this.#drive.call(connection, "CreateFolder", { name: "documents" });
    const folder = (this.#ids.folder = await this.#drive.idOf(connection, "/documents"));
    for (let number = 0; number < 50; number++)
      await this.#drive.upload(connection, folder, `${number}.bin`, [randomBytes(1000)]);
    this.#ids.note = await this.#drive.upload(connection, folder, "note.txt", [Buffer.from(word)]);
    await waitFor("the text in the search index", () => this.#send("search", connection), 120_000);
  }

  /** Repeats all kinds of requests for a time. Each round uses a new connection, whose setup is timed too. */
  async work(durationMs: number): Promise<readonly Sample[]> {
    const samples: Sample[] = [];
    const endMs = performance.now() + durationMs;
    for (let largeAtMs = 0; performance.now() < endMs; this.#roundCount++) {
      const hasLarge = performance.now() >= largeAtMs;
      let connection: Connection | undefined;
      for (const kind of [...shortRequests, ...(hasLarge ? largeTransfers : [])]) {
        const startedAtMs = performance.now();
        try {
          connection ??= await Connection.open(this.#origin);
          if (!(await this.#send(kind, connection))) throw new Error("the answer was wrong");
          samples.push({ kind, durationMs: performance.now() - startedAtMs });
        } catch (error) {
          samples.push({ kind, durationMs: performance.now() - startedAtMs, failure: String(error) });
          break;
        } finally {
          await delay(pauseMs);
        }
      }
      connection?.[Symbol.dispose]();
      if (hasLarge) largeAtMs = performance.now() + largePauseMs;
    }
    return samples;
  }

  /** Returns whether the answer is right. */
  async #send(kind: RequestKind, connection: Connection): Promise<boolean> {
    const [drive, ids] = [this.#drive, this.#ids];
    const size = kind.endsWith("MB") ? "large" : "small";
    const content = this.#contents[size];
    switch (kind) {
      case "list a folder":
        return (await drive.call(connection, "ListFolder", { folderId: ids.folder })).includes("note.txt");
      case "upload 16 KiB":
      case "upload 20 MB":
        randomFillSync(content, 0, 16);
        ids[size] = await drive.upload(connection, "0", `${size}-${this.#roundCount}.bin`, [content]);
        return true;
      case "download 16 KiB":
      case "download 20 MB":
        return content.equals(await drive.get(connection, ids[size], "content"));
      case "text of a file":
        return (await drive.get(connection, ids.note, "text")).includes(word);
      case "search":
        return (await drive.call(connection, "Search", { text: word })).includes("note.txt");
    }
  }
}
