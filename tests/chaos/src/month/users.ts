import { hash, randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { type EdgeClient, waitFor } from "@holdfast/tests-harness";

const sizesBytes = [900, 20_000, 100_000];
const pauseMs = 200;
const giveUpMs = 90_000;

export interface Experience {
  readonly writes: number;
  /** Requests that failed, and were repeated at the next gateway. */
  readonly failures: readonly string[];
  readonly longestWaitMs: number;
}

/** Simulates users who keep writing files and reading them back. Like the CLI, they fail over to another gateway. */
export class Users {
  /** SHA-256 of every acknowledged file, by its name. */
  readonly files = new Map<string, string>();
  session: Pick<EdgeClient, "token" | "rootId"> = { token: "", rootId: 0n };
  readonly #origins: () => readonly string[];
  #position = 0;

  constructor(origins: () => readonly string[]) {
    this.#origins = origins;
  }

  /** Waits until a few more files have been acknowledged. */
  async goOn(): Promise<void> {
    const goal = this.files.size + 2 * sizesBytes.length;
    await waitFor("further uploads", () => this.files.size >= goal, giveUpMs);
  }

  /** Keeps writing while `event` runs. */
  async during(event: () => Promise<void>): Promise<Experience> {
    const seen = { writes: 0, failures: [] as string[], longestWaitMs: 0 };
    const over = new AbortController();
    const work = async (): Promise<void> => {
      for (; !over.signal.aborted; seen.writes++, await delay(pauseMs)) {
        const startedAtMs = performance.now();
        await this.write(sizesBytes[seen.writes % sizesBytes.length] ?? 0, seen.failures);
        seen.longestWaitMs = Math.max(seen.longestWaitMs, performance.now() - startedAtMs);
      }
    };
    await Promise.all([work(), event().finally(() => over.abort())]);
    return seen;
  }

  /** Writes one file and reads it back. */
  async write(sizeBytes: number, failures: string[] = []): Promise<void> {
    const body = randomBytes(sizeBytes);
    const name = randomBytes(16).toString("hex");
    const headers = { "Idempotency-Key": name };
    const stored = await this.ask(
      `/api/v1/files?parent=${this.session.rootId}&name=${name}`,
      { method: "PUT", body, headers },
      failures,
    );
    this.files.set(name, hash("sha256", body));
    const { entryId } = JSON.parse(String(stored)) as { readonly entryId: string };
    if (!body.equals(await this.ask(`/api/v1/files/${entryId}/content`, {}, failures)))
      throw new Error(`${name} came back changed`);
  }

  /** Sends a request until a gateway answers it. */
  async ask(
    path: string,
    request: Omit<RequestInit, "headers"> & { headers?: Record<string, string> },
    failures: string[] = [],
  ): Promise<Buffer> {
    const headers = { Authorization: `Bearer ${this.session.token}`, ...request.headers };
    for (const untilMs = performance.now() + giveUpMs; performance.now() < untilMs; await delay(50)) {
      const origins = this.#origins();
      const position = this.#position;
      const origin = origins[position % origins.length] ?? "";
      const away = new AbortController();
      // Keep waiting for a slow response as long as the gateway is still reachable.
      const watch = setInterval(
        () => void fetch(`${origin}/healthz`, { signal: AbortSignal.timeout(2000) }).catch(() => away.abort()),
        500,
      );
      try {
        const response = await fetch(origin + path, { ...request, headers, signal: away.signal });
        if (response.ok) return Buffer.from(await response.arrayBuffer());
        failures.push(`${origin}: ${response.status} ${await response.text()}`);
        // A refusal for lack of space is final, so repeating the request would only hide its cause.
        if (response.status === 507) break;
      } catch (error) {
        failures.push(`${origin}: ${String(error)}`);
      } finally {
        clearInterval(watch);
      }
      this.#position = position + 1;
    }
    throw new Error(`no gateway answered ${path}: ${failures.slice(-3).join("; ")}`);
  }
}
