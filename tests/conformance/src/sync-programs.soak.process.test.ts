/** Real programs work in a folder that `holdfast sync` keeps equal to that of a second computer. */
import { execFile, spawnSync } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { filesIn, prepareSync } from "./sync-folders.ts";

const missing = ["git", "sqlite3", "vim", "soffice"].filter((program) => spawnSync("which", [program]).status !== 0);
if (missing.length > 0) console.log(`skipped: programs in a synced folder (needs ${missing.join(", ")})`);

const roundCount = 8;

it.skipIf(missing.length > 0)(
  "Git, SQLite, Vim and LibreOffice work while another computer changes the folder",
  async () => {
    const { folder, other, startSyncing } = await prepareSync();
    const root = path.join(folder, "own");
    await mkdir(path.join(root, "project"), { recursive: true });
    const run = async (cwd: string, program: string, ...words: string[]): Promise<string> =>
      (await promisify(execFile)(program, words, { cwd, env: { ...process.env, HOME: folder } })).stdout.trim();
    const git = (top: string, ...words: string[]) =>
      run(path.join(top, "project"), "git", "-c", "user.name=Test", "-c", "user.email=test@example.org", ...words);
    const repeat = async (step: (round: number) => Promise<unknown>): Promise<void> => {
      for (let round = 1; round <= roundCount; round++) await step(round);
    };
    const clients = [root, other].map(startSyncing);
    await git(root, "init");
    await run(root, "sqlite3", "data.db", "CREATE TABLE rows (round, bytes)");
    await repeat(async (round) => {
      const commit = async (): Promise<void> => {
        await writeFile(path.join(root, "project", `file-${round % 3}`), `round ${round}`);
        await git(root, "add", ".");
        await git(root, "commit", "-m", `round ${round}`);
        if (round % 4 === 0) await git(root, "gc", "--prune=now");
      };
      const journalMode = round % 2 === 0 ? "WAL" : "DELETE";
      const insert = `PRAGMA journal_mode = ${journalMode}; INSERT INTO rows VALUES (${round}, randomblob(200000))`;
      const edit = async (): Promise<void> => {
        const append = `call append('$', 'line ${round}')`;
        await run(root, "vim", "-Nu", "NONE", "-es", "-c", "set backupcopy=no", "-c", append, "-c", "wq", "notes.txt");
        await run(root, "soffice", "--headless", "--convert-to", "odt", "notes.txt");
      };
      const changeOther = writeFile(path.join(other, `other-${round}`), `${round}`);
      await Promise.all([commit(), run(root, "sqlite3", "data.db", insert), edit(), changeOther]);
      // The next round begins while the rest of this one is still on its way.
      await expect.poll(() => readFile(path.join(other, "notes.txt"), "utf8")).toContain(`line ${round}`);
    });
    const differences = async (): Promise<string[]> => {
      const [own, others] = await Promise.all([filesIn(root), filesIn(other)]);
      return Object.keys({ ...own, ...others }).filter((name) => own[name] !== others[name]);
    };
    await expect.poll(differences, { timeout: 60_000 }).toEqual([]);
    for (const client of clients) expect(await client.stop()).toMatchObject({ code: 130 });
    const names = Object.keys(await filesIn(other));
    expect(names.filter((name) => /conflicted|being moved|~|\.lock$|-(journal|wal|shm)$/.test(name))).toEqual([]);
    expect(names.filter((name) => name.startsWith("other-"))).toHaveLength(roundCount);
    await git(other, "fsck", "--full");
    expect([await git(other, "rev-list", "--count", "HEAD"), await git(other, "status", "--short")]).toEqual([
      `${roundCount}`,
      "",
    ]);
    expect(await run(other, "sqlite3", "data.db", "PRAGMA integrity_check; SELECT count(*) FROM rows")).toBe(
      `ok\n${roundCount}`,
    );
    expect(await run(other, "soffice", "--headless", "--cat", "notes.odt")).toContain(`line ${roundCount}`);
  },
);
