import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { errorMessageOf, ignoringCodes, isHoldfastError } from "@holdfast/base";
import type { ReportResponse } from "@holdfast/proto/machines/v1/machines";
import { untilNextMultipleMs } from "@holdfast/runtime";
import { spareCopies } from "@holdfast/runtime/node";
import type { Backups } from "../backups/backups.ts";
import type { RecoveryRecordStore } from "../backups/recovery-records.ts";
import type { Crashes } from "../crashes.ts";
import type { LeaderLink, MachineReport } from "../leader-link.ts";
import { repairKeys } from "../protected-files.ts";
import type { WatchedFiles } from "../watched-files.ts";
import type { PendingMoves } from "./machine-file.ts";
import type { Roles } from "./roles.ts";

const intervalMs = 1000;
const keyCheckIntervalMs = 60_000;

export interface ReporterOptions {
  readonly dataPath: string;
  /** Of the data folder. */
  readonly files: WatchedFiles;
  readonly link: LeaderLink;
  readonly roles: Roles;
  readonly moves: PendingMoves;
  readonly backups: Backups;
  readonly records: RecoveryRecordStore;
  readonly crashes: Crashes;
  /** The secret of the join token that this start was given; otherwise empty. */
  readonly tokenSecret: string;
  /** Ask once for a gateway. */
  readonly wantsGateway: boolean;
  /** The part of a report that does not follow from the roles. */
  readonly describe: () => Promise<MachineReport>;
  readonly report: (line: string) => void;
}

/** Tells the leader every second what runs here, and does what it answers. Without an answer everything runs on as it is. */
export class Reporter {
  /** Whether the leader knows this machine with a node, and its roles were started. */
  isSettled = false;
  /** Resolves when an administrator has removed this machine. */
  readonly removed = Promise.withResolvers<void>();
  readonly #options: ReporterOptions;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;
  #trouble = "";
  #announcedRollbackIndex = 0n;
  #keysCheckedAtMs = performance.now();

  constructor(options: ReporterOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  /** Why the last exchange with the leader failed; otherwise empty. */
  get trouble(): string {
    return this.#trouble;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      try {
        await this.#checkKeys();
        await this.#exchange(signal);
        this.#tell("");
      } catch (error) {
        if (!signal.aborted) this.#tell(this.#explain(error));
      }
      await delay(untilNextMultipleMs(performance.now(), intervalMs), undefined, { signal }).catch(
        ignoringCodes("ABORT_ERR"),
      );
    }
  }

  /** It runs in turn with the exchanges, because these write keys too. */
  async #checkKeys(): Promise<void> {
    if (performance.now() - this.#keysCheckedAtMs < keyCheckIntervalMs) return;
    this.#keysCheckedAtMs = performance.now();
    await repairKeys(this.#options.dataPath, this.#options.report);
  }

  async #exchange(signal: AbortSignal): Promise<void> {
    const { dataPath, files, link, roles, backups, tokenSecret, describe } = this.#options;
    const { state, shape } = roles;
    const readCredential = async (): Promise<string> =>
      shape.joinSecretFile === "" ? tokenSecret : (await readFile(shape.joinSecretFile, "utf8")).trim();
    const unreported = this.#options.crashes.unreported(performance.now());
    const report = {
      ...(await describe()),
      crashes: unreported.crashes,
      name: state.name,
      host: state.host,
      credential: await files.remember("credential", shape.joinSecretFile, readCredential),
      masters: shape.masters.filter(({ id }) => state.masterIds.includes(id)),
      ...(this.#options.wantsGateway && !this.isSettled ? { wantsGateway: true } : {}),
      backupRecipient: backups.newRecipient,
    };
    let answer = await link.report(report, signal);
    unreported.confirm();
    if (missingKeys(dataPath, answer).length > 0) {
      answer = await link.report({ ...report, needsKeys: true }, signal);
      await saveKeys(dataPath, answer);
      if (missingKeys(dataPath, answer).length > 0) return;
    }
    const { name, masterIds, hasGateway, masters, gatewayUrls, isRemoved } = answer;
    const wanted = { ...state, name, masterIds, hasGateway };
    const known = { masters: isRemoved ? shape.masters : this.#options.moves.applyTo(masters), gateways: gatewayUrls };
    await files.remember("roles", [wanted, known], () => roles.apply(wanted, known));
    if (isRemoved) return this.removed.resolve();
    if (masterIds.some((id) => !state.masterIds.includes(id)))
      this.#options.report(`${name} runs a master from now on.`);
    if (hasGateway && !state.hasGateway) this.#options.report(`${name} runs a gateway from now on.`);
    this.#announceRollback(answer);
    this.isSettled ||= (report.nodeUuids ?? []).length > 0;
    this.#options.records.onAnswer(
      { index: answer.index, idFloor: Number(answer.idFloor), recipient: answer.backupRecipient },
      signal,
    );
    await backups.onAnswer({ recipient: answer.backupRecipient, mayMakeKey: shape.joinSecretFile !== "" }, signal);
  }

  /** Prints a rollback once, if the masters have noticed it since this process started. */
  #announceRollback({ rollback }: ReportResponse): void {
    if (rollback === undefined || rollback.index === this.#announcedRollbackIndex) return;
    this.#announcedRollbackIndex = rollback.index;
    if (rollback.ageMs <= performance.now()) this.#options.report(rollback.message);
  }

  #explain(error: unknown): string {
    if (!isHoldfastError(error, "unavailable", "notLeader", "deadline")) return errorMessageOf(error);
    const addresses = this.#options.roles.masterAddresses.join(", ");
    return `No master leads at ${addresses}. Waiting for most of them; if they are lost or have moved, see docs/operations/losses.md.`;
  }

  #tell(trouble: string): void {
    if (trouble !== this.#trouble) this.#options.report(trouble || "The leading master answers again.");
    this.#trouble = trouble;
  }
}

function missingKeys(dataPath: string, { masterIds, hasGateway }: ReportResponse): readonly string[] {
  const needed = masterIds.length > 0 ? ["join.secret", "authority.pem"] : hasGateway ? ["join.secret"] : [];
  return needed.filter((name) => !existsSync(path.join(dataPath, name)));
}

/** The authority comes last, because with it nothing counts as missing. */
async function saveKeys(dataPath: string, { joinSecret, sealingKeys, authority }: ReportResponse): Promise<void> {
  for (const [name, text] of Object.entries({
    "join.secret": joinSecret,
    "sealing.keys": sealingKeys,
    "authority.pem": authority,
  }))
    if (text !== "" && !existsSync(path.join(dataPath, name))) await spareCopies.write(path.join(dataPath, name), text);
}
