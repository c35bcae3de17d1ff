import { randomBytes, randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { SyncFolder, type SyncProgram, type Workplace } from "@holdfast/tests-conformance";
import type { EdgeClient } from "@holdfast/tests-harness";

const quotaBytes = 100_000;

/**
 * A computer on which every sync fails, because one of its files exceeds the quota. Its client therefore never saves
 * the server's fingerprint, and cannot detect a restore.
 */
export class FailingComputer {
  readonly #program: SyncProgram;
  readonly #folder: SyncFolder;
  /** The file contents that this computer has written since the server's state was saved. */
  #newContents: readonly string[] = [];

  private constructor(program: SyncProgram, folder: SyncFolder) {
    [this.#program, this.#folder] = [program, folder];
  }

  /** `workplace` must belong to this computer alone. */
  static async open(workplace: Workplace, program: SyncProgram): Promise<FailingComputer> {
    const { admin } = workplace.drive.admin;
    const userId = (await admin.listUsers({})).users.find(({ email }) => email === workplace.api.email)?.userId ?? 0n;
    await admin.changeUser({ userId, quotaBytes: BigInt(quotaBytes) });
    const folder = await SyncFolder.open(workplace, { program });
    await folder.write("too large", randomBytes(2 * quotaBytes));
    for (const name of ["unchanging", "Docs/changed"]) await folder.write(name, "first");
    // The client skips the failed file in the later runs, so these look successful to the server.
    for (let count = 0; count < 4; count++) await folder.attempt();
    return new FailingComputer(program, folder);
  }

  get email(): string {
    return this.#folder.workplace.api.email;
  }

  /** Changes one file, adds another, and uploads both. */
  async work(): Promise<void> {
    const [changed, added] = [randomUUID(), randomUUID()];
    await this.#folder.write("Docs/changed", changed);
    await this.#folder.write(`Docs/${added}`, added);
    this.#newContents = [changed, added];
    await this.#folder.attempt();
  }

  /** Syncs with the restored server, reconnects as the error message says, and syncs again. Returns the violations. */
  async checkAfterRewind(session: EdgeClient): Promise<readonly string[]> {
    const violations: string[] = [];
    const { output } = await this.#folder.attempt();
    if (!output.includes("Sync is paused")) violations.push("was not told that it is paused");
    if (!(await this.#hasNewContents())) violations.push("lost files in its first run");
    await this.#folder.reconnect(session);
    const { requests } = await this.#folder.attempt();
    if (requests.some(({ status }) => status === 403)) violations.push("was still refused after it had reconnected");
    if (!(await this.#hasNewContents())) violations.push("lost files after it had reconnected");
    return violations.map((violation) => `the failing ${this.#program} ${violation}`);
  }

  async #hasNewContents(): Promise<boolean> {
    const names = (await this.#folder.names()).filter((name) => /^Docs\/./.test(name));
    const contents = await Promise.all(names.map((name) => readFile(this.#folder.pathOf(name), "utf8")));
    return this.#newContents.every((content) => contents.includes(content));
  }
}
