import { existsSync } from "node:fs";
import { mkdir, open, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { type ErrorKind, isHoldfastError, parseObject } from "@holdfast/base";
import { writeFileDurably } from "@holdfast/runtime/node";
import type { LeaderLink } from "../leader-link.ts";
import { backupName } from "./plan.ts";

/** Renames and deletions only reach the labels by a rewrite, which may take one part in 200 of the time. */
const rewriting = { restFactor: 200, restMsMin: 30_000, restMsMax: 86_400_000 };

/** These errors accompany every change of leader, so they are not reported. */
const transientKinds: readonly ErrorKind[] = ["notLeader", "unavailable", "deadline", "cancelled", "tooBusy"];

/** Content of `position.json`. */
interface Position {
  /** The first `sizeBytes` of the file cover all versions up to this one. */
  readonly versionId: number;
  readonly sizeBytes: number;
  /** Since 1970. */
  readonly rewriteAtMs: number;
  /** The backup key for which the cluster's keys are encrypted. */
  readonly recipient: string;
  /** Changes with every recovery and restore. */
  readonly idFloor: number;
}

/** Keeps the labels of all files beside the chunks of this machine's first node (docs/formats/labels.md). */
export class Labels {
  readonly #node: string;
  readonly #link: LeaderLink;
  readonly #report: (line: string) => void;
  #latest = { index: 0n, recipient: "", idFloor: 0 };
  #appendedIndex = 0n;
  #rewrittenIndex = 0n;
  #notBeforeMs = 0;
  #updating: Promise<void> | undefined;

  constructor(dataPath: string, link: LeaderLink, report: (line: string) => void) {
    this.#node = path.join(dataPath, "node-1");
    this.#link = link;
    this.#report = report;
  }

  /** Call it whenever the leader has answered. Fetches what is new, in the background. */
  onAnswer(latest: { readonly index: bigint } & Pick<Position, "recipient" | "idFloor">, signal: AbortSignal): void {
    this.#latest = latest;
    if (latest.index === this.#rewrittenIndex || performance.now() < this.#notBeforeMs) return;
    this.#updating ??= this.#tryUpdate(signal, false).finally(() => (this.#updating = undefined));
  }

  /** Fetches the labels of the last uploads, if the leader answers at once. */
  async stop(): Promise<void> {
    await this.#updating;
    if (this.#latest.index > 0n) await this.#tryUpdate(AbortSignal.timeout(2000), true);
  }

  async #tryUpdate(signal: AbortSignal, isLast: boolean): Promise<void> {
    try {
      if (existsSync(path.join(this.#node, "node.json"))) await this.#update(signal, isLast);
      this.#notBeforeMs = 0;
    } catch (error) {
      await rm(this.#at("files.new"), { force: true }).catch(() => undefined);
      if (signal.aborted || (isHoldfastError(error) && transientKinds.includes(error.kind))) return;
      if (this.#notBeforeMs === 0)
        this.#report(`The labels of new files can't be kept on this machine: ${String(error)}`);
      // Only a failing local disk is given a rest; the leader is asked again at its next answer.
      this.#notBeforeMs = performance.now() + (isHoldfastError(error) ? 0 : rewriting.restMsMin);
    }
  }

  async #update(signal: AbortSignal, isLast: boolean): Promise<void> {
    const { index, recipient, idFloor } = this.#latest;
    let position = await this.#readPosition();
    if (position !== undefined && position.idFloor !== idFloor) {
      // These labels may know files that the restored masters lack.
      await rename(this.#at(""), `${this.#at("")}-before-${backupName(Date.now())}`);
      position = undefined;
    }
    if (position?.recipient !== recipient || (Date.now() >= position.rewriteAtMs && !isLast)) {
      await this.#rewrite({ recipient, idFloor }, signal);
      this.#rewrittenIndex = index;
    } else if (index !== this.#appendedIndex || isLast) {
      const reached = await this.#append("files", position, signal);
      if (reached.versionId !== position.versionId) await this.#writePosition({ ...position, ...reached });
    }
    this.#appendedIndex = index;
  }

  async #rewrite({ recipient, idFloor }: Pick<Position, "recipient" | "idFloor">, signal: AbortSignal): Promise<void> {
    const startedAtMs = performance.now();
    await mkdir(this.#at(""), { recursive: true });
    const reached = await this.#append("files.new", { versionId: 0, sizeBytes: 0 }, signal);
    const restMs = (performance.now() - startedAtMs) * rewriting.restFactor;
    if (recipient !== "") {
      await writeFile(this.#at("keys.new"), this.#link.fetchBackup(signal, true), { flush: true });
      await rename(this.#at("keys.new"), this.#at("keys.age"));
    }
    // The old position would cut the new file short after a crash.
    await rm(this.#at("position.json"), { force: true });
    await rename(this.#at("files.new"), this.#at("files"));
    const rewriteAtMs = Date.now() + Math.min(rewriting.restMsMax, Math.max(rewriting.restMsMin, Math.round(restMs)));
    await this.#writePosition({ ...reached, rewriteAtMs, recipient, idFloor });
  }

  async #append(
    name: string,
    from: Pick<Position, "versionId" | "sizeBytes">,
    signal: AbortSignal,
  ): Promise<typeof from> {
    let { versionId, sizeBytes } = from;
    await using file = await open(this.#at(name), "a");
    await file.truncate(sizeBytes);
    for await (const { data, throughVersionId } of this.#link.fetchLabels(from.versionId, signal)) {
      await file.appendFile(data);
      sizeBytes += data.length;
      versionId = Number(throughVersionId);
    }
    if (sizeBytes > from.sizeBytes) await file.datasync();
    return { versionId, sizeBytes };
  }

  /** Undefined unless it fits the file. */
  async #readPosition(): Promise<Position | undefined> {
    const position = parseObject(await readFile(this.#at("position.json"), "utf8").catch(() => "")) as
      | Position
      | undefined;
    const file = await stat(this.#at("files")).catch(() => undefined);
    return position !== undefined && file !== undefined && file.size >= position.sizeBytes ? position : undefined;
  }

  #writePosition(position: Position): Promise<void> {
    return writeFileDurably(this.#at("position.json"), JSON.stringify(position));
  }

  #at(name: string): string {
    return path.join(this.#node, "labels", name);
  }
}
