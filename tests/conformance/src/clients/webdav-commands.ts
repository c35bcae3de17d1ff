/** WebDAV clients for the command line. */
import { randomBytes } from "node:crypto";
import { readFile, rm, utimes } from "node:fs/promises";
import { homedir } from "node:os";
import path from "node:path";
import { expect } from "vitest";
import type { Client, Workplace } from "./client.ts";

/** A name that needs escaping in both URLs and XML. */
export const awkwardName = "Grüße & 100% #1 + (日本).txt";

const litmusSuite = (suite: string, count: number) => async (workplace: Workplace) => {
  const { davUrl, api, appPassword } = workplace;
  const output = await workplace.run("litmus", [davUrl, api.email, appPassword], { environment: { TESTS: suite } });
  expect(output).toContain(`of ${count} tests run: ${count} passed`);
  expect(output).not.toMatch(/warning|skipped/i);
};

export const litmus: Client = {
  name: "litmus",
  needs: ["/usr/bin/litmus"],
  versionCommand: ["litmus", "--version"],
  checks: {
    "basic: 16 of 16": litmusSuite("basic", 16),
    "copymove: 13 of 13": litmusSuite("copymove", 13),
    "props: 30 of 30": litmusSuite("props", 30),
    "locks: 41 of 41": litmusSuite("locks", 41),
    "http: 4 of 4": litmusSuite("http", 4),
  },
};

/** Runs rclone without retries, because they would hide errors. */
export function runRclone(workplace: Workplace, ...words: readonly string[]): Promise<string> {
  return workplace.run("rclone", ["--retries", "1", "--low-level-retries", "1", ...words]);
}

/** Creates the remote `drive` with the command from the how-to guide. */
export async function configureRclone(workplace: Workplace): Promise<void> {
  const guide = await readFile(path.resolve(import.meta.dirname, "../../../../docs/how-to/connect-rclone.md"), "utf8");
  const section = guide.split("## Configure the remote\n")[1] ?? "";
  const command = /^ *rclone (config create .*)/m.exec(section.replaceAll("\\\n", ""))?.[1];
  if (command === undefined) throw new Error('The guide has no "rclone config create" under "Configure the remote".');
  const filled = command
    .replace("https://drive.example.org", workplace.drive.url)
    .replaceAll("ada@example.org", workplace.api.email)
    .replace("APP_PASSWORD", workplace.appPassword);
  await runRclone(workplace, ...filled.split(/ +/));
}

export const rclone: Client = {
  name: "rclone",
  needs: ["/usr/bin/rclone"],
  versionCommand: ["rclone", "version"],
  checks: {
    async "copy a tree up and down"(workplace) {
      await configureRclone(workplace);
      const tree = { empty: "", [awkwardName]: "text", "a/b/small": randomBytes(9000), large: randomBytes(1_500_000) };
      for (const [name, content] of Object.entries(tree)) await workplace.write(`up/${name}`, content);
      await runRclone(workplace, "copy", "up", "drive:tree");
      await runRclone(workplace, "copy", "drive:tree", "down");
      for (const [name, content] of Object.entries(tree)) {
        expect(await workplace.stored(`/tree/${name}`)).toEqual(Buffer.from(content));
        expect(await readFile(path.join(workplace.folder, "down", name))).toEqual(Buffer.from(content));
      }
    },
    async "move on the server"(workplace) {
      const entryId = await workplace.idOf("/tree/a/b/small");
      await runRclone(workplace, "moveto", "drive:tree/a", "drive:tree/c");
      expect(await workplace.idOf("/tree/c/b/small")).toBe(entryId);
    },
    async "sync with deletions"(workplace) {
      const entryId = await workplace.idOf("/tree/empty");
      await workplace.write("less/empty", "not any more");
      await runRclone(workplace, "sync", "less", "drive:tree");
      const { entries } = await workplace.api.drive.listFolder({ folderId: await workplace.idOf("/tree") });
      expect(entries).toMatchObject([{ entryId, sizeBytes: 12n }]);
    },
    async "sync a change that keeps the size"(workplace) {
      await utimes(await workplace.write("less/empty", "NOT ANY MORE"), 1_600_000_000, 1_600_000_000);
      await runRclone(workplace, "sync", "less", "drive:tree");
      expect(String(await workplace.stored("/tree/empty"))).toBe("NOT ANY MORE");
    },
    async "sync the whole remote without deleting team files"(workplace) {
      const { api, drive } = workplace;
      await drive.admin.teams.createTeamFolder({ name: "rclone", managerName: api.email });
      await api.drive.createFolder({ parentId: await workplace.idOf("/Team folders/rclone"), name: "plans" });
      const file = await workplace.write("all/results.tmp", "a day's work");
      await runRclone(workplace, "sync", "all", "drive:");
      await rm(file);
      await runRclone(workplace, "sync", "all", "drive:");
      expect(await workplace.idOf("/Team folders/rclone/plans")).toBeGreaterThan(0n);
      expect((await api.drive.listTrash({})).entries.map(({ name }) => name)).toContain("results.tmp");
    },
    async "used and free space"(workplace) {
      const { usedBytes } = await workplace.api.drive.getUsage({});
      const about = JSON.parse(await runRclone(workplace, "about", "--json", "drive:")) as Record<string, number>;
      expect(about["used"]).toBe(Number(usedBytes));
      expect(about["free"]).toBeGreaterThan(0);
    },
  },
};

/** `.ci/install-s3-clients` installs it. Debian's rclone is too old for a reliable `bisync`. */
const currentRclonePath = path.join(homedir(), ".cache/holdfast-s3-clients/rclone/bin/rclone");

export const currentRclone: Client = {
  name: "rclone of conda-forge",
  needs: [currentRclonePath],
  versionCommand: [currentRclonePath, "version"],
  checks: {
    async "the first run of `bisync`"(workplace) {
      workplace.environment["PATH"] = path.dirname(currentRclonePath);
      await configureRclone(workplace);
      // rclone creates a folder and its subfolders at the same time.
      const names = Array.from({ length: 200 }, (_, number) => `${number % 10}/${number}/file`);
      for (const name of names) await workplace.write(`both/${name}`, name);
      await runRclone(workplace, "mkdir", "drive:both");
      await runRclone(workplace, "bisync", "both", "drive:both", "--resync");
      expect(await runRclone(workplace, "check", "both", "drive:both")).toContain("200 matching files");
    },
  },
};

/** Runs cadaver and returns its output. Its exit code does not show whether the commands succeeded. */
async function runCadaver(workplace: Workplace, ...lines: readonly string[]): Promise<string> {
  await workplace.write(".netrc", `default login ${workplace.api.email} password ${workplace.appPassword}\n`);
  const output = await workplace.run("cadaver", [workplace.davUrl], { input: `${lines.join("\n")}\n` });
  expect(output).not.toMatch(/failed|could not/i);
  return output;
}

export const cadaver: Client = {
  name: "cadaver",
  needs: ["/usr/bin/cadaver"],
  versionCommand: ["cadaver", "--version"],
  checks: {
    async "list, upload, download, copy, move, delete"(workplace) {
      await workplace.write("note", "a note");
      const changes = ["mkcol box", "put note", "copy note box/copy", "move note box/moved", "delete box/copy"];
      expect(await runCadaver(workplace, ...changes, "ls box", "get box/moved back")).toMatch(/ moved +6 /);
      expect(await readFile(path.join(workplace.folder, "back"), "utf8")).toBe("a note");
      expect([await workplace.stored("/note"), await workplace.stored("/box/copy")]).toEqual([undefined, undefined]);
    },
    async properties(workplace) {
      await runCadaver(workplace, "propset box/moved colour green");
      expect(await runCadaver(workplace, "propget box/moved colour")).toContain("is: green");
    },
    async locks(workplace) {
      const output = await runCadaver(workplace, "lock note", "discover note", "put note", "unlock note");
      expect(output).toContain("Scope: exclusive");
      expect((await workplace.api.put("note", Buffer.from("free"), { conflict: "replace" })).status).toBe(201);
    },
  },
};

function runCurl(workplace: Workplace, words: readonly string[], input = ""): Promise<string> {
  const user = `${workplace.api.email}:${workplace.appPassword}`;
  return workplace.run("curl", ["--silent", "--show-error", "--fail", "--user", user, ...words], { input });
}

export const curl: Client = {
  name: "curl",
  needs: ["/usr/bin/curl"],
  versionCommand: ["curl", "--version"],
  checks: {
    async "upload a file or a pipe"(workplace) {
      const content = randomBytes(1_200_000);
      await runCurl(workplace, ["--upload-file", await workplace.write("large", content), workplace.davUrl]);
      await runCurl(workplace, ["--upload-file", "-", `${workplace.davUrl}piped`], "from a pipe");
      expect(await workplace.stored("/large")).toEqual(content);
      expect(String(await workplace.stored("/piped"))).toBe("from a pipe");
    },
    async "resume a download"(workplace) {
      const file = await workplace.write("partial", "from a");
      await runCurl(workplace, ["--continue-at", "-", "--output", file, `${workplace.davUrl}piped`]);
      expect(await readFile(file, "utf8")).toBe("from a pipe");
    },
  },
};
