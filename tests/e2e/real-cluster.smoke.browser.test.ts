import { createHash, randomBytes } from "node:crypto";
import { mkdir, mkdtemp, readFile, rm, statfs, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { must } from "@holdfast/base";
import { CommandLine, type LocalMachine, separateProcesses, signIn, startLocalCluster } from "@holdfast/tests-harness";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, inject, test } from "vitest";
import { axeFindings } from "./src/accessibility.ts";
import { dropPaths, launchBrowser, mustSkipBrowser, openVisitor, rowOf, type Visitor } from "./src/browser.ts";
import { expectTrueFigures, type Witnesses } from "./src/cluster-figures.ts";

const account = { email: "grace@example.org", password: "a long passphrase" } as const;
const sha256 = (bytes: Buffer): string => createHash("sha256").update(bytes).digest("hex");

/** The tests run in order on a cluster of real processes, starting with the setup link. */
describe.skipIf(mustSkipBrowser("a real cluster"))("the web app on a real cluster", () => {
  let cluster: LocalMachine;
  let browser: Browser;
  let visitor: Visitor;
  let folder: string;

  beforeAll(async () => {
    folder = await mkdtemp(path.join(tmpdir(), "holdfast-e2e-"));
    cluster = await startLocalCluster({ isWithoutUser: true, flags: inject("isSoak") ? separateProcesses : [] });
    browser = await launchBrowser({ isWhole: inject("isSoak") });
    visitor = await openVisitor(browser, { url: cluster.origin, hasMotion: inject("isSoak") });
  });
  afterAll(async () => {
    await browser.close();
    await cluster.destroy();
    await rm(folder, { recursive: true, force: true });
  });

  async function downloaded(name: string): Promise<Buffer> {
    const { page } = visitor;
    await rowOf(page, name).click({ button: "right" });
    const arriving = page.waitForEvent("download");
    await page.getByRole("menuitem", { name: "Download" }).click();
    const file = await (await arriving).path();
    return readFile(file);
  }

  test("the setup link creates the first account, signs it in, and works only once", async () => {
    const link = /link works once\): (\S+)/.exec(cluster.output())?.[1] ?? "";
    const { page } = visitor;
    await page.goto(link);
    await page.getByLabel("E-mail").fill(account.email);
    await page
      .getByLabel(/^Password/)
      .first()
      .fill(account.password);
    const repeat = page.getByLabel(/repeat|again|confirm/i);
    if ((await repeat.count()) > 0) await repeat.fill(account.password);
    await page.getByRole("button", { name: /create|make|set up/i }).click();
    await page.getByRole("button", { name: "Save the backup key" }).click();
    const [key] = await Promise.all([
      page.waitForEvent("download"),
      page.getByRole("button", { name: "Download the key" }).click(),
    ]);
    expect(await readFile(await key.path())).toEqual(await readFile(path.join(cluster.dataPath, "backup.key")));
    await page.getByText("The key was downloaded on").waitFor();
    await page.getByRole("link", { name: "Back to files" }).click();
    await page.getByRole("grid").waitFor();
    const second = await openVisitor(browser, { url: cluster.origin });
    await second.page.goto(link);
    await second.page.getByLabel("E-mail").fill("mallory@example.org");
    await second.page
      .getByLabel(/^Password/)
      .first()
      .fill("another passphrase");
    await second.page.getByRole("button", { name: /create|make|set up/i }).click();
    await second.page.getByRole("alert").first().waitFor();
    await second.context.close();
  });

  test("dropped files and folders are uploaded intact, including those with unusual names", async () => {
    const { page } = visitor;
    const files = new Map([
      ["photo 1.jpg", randomBytes(300_000)],
      ["Überraschung 🎈.txt", Buffer.from("hello")],
      ["video.mp4", randomBytes(9_000_000)],
      ["empty", Buffer.alloc(0)],
    ]);
    await mkdir(path.join(folder, "album", "raw"), { recursive: true });
    await writeFile(path.join(folder, "album", "raw", ".hidden"), "inside");
    for (const [name, bytes] of files) await writeFile(path.join(folder, name), bytes);
    await dropPaths(page, [...[...files.keys()].map((name) => path.join(folder, name)), path.join(folder, "album")]);
    for (const name of files.keys()) await rowOf(page, name).waitFor({ timeout: 60_000 });
    await page.getByText("5 files uploaded").waitFor({ timeout: 60_000 });
    for (const [name, bytes] of files) expect([name, sha256(await downloaded(name))]).toEqual([name, sha256(bytes)]);
    // The checklist has been waiting for the first upload.
    const placement = page.getByRole("status").filter({ hasText: / is stored on node-\d/ });
    await placement.getByRole("button", { name: "Test a failure…" }).waitFor();
    await placement.getByRole("button", { name: "Hide this message" }).click();
  });

  describe("the Admin overview", () => {
    let witnesses: Witnesses;
    let pageProblems: readonly string[];
    const headline = (text: string | RegExp) =>
      witnesses.page.getByRole("heading", { level: 1, name: text }).waitFor({ timeout: 60_000 });
    /** The cluster uses the disk of this computer, so the headline must also say if that disk is nearly full. */
    const untilProtected = async () => {
      const { blocks, bfree, bavail } = await statfs(folder);
      const isNearlyFull = blocks - bfree > 0.85 * (blocks - bfree + bavail);
      await headline(isNearlyFull ? /% full, but all 5 files have 3 replicas\.$/ : /^All 5 files have 3 replicas\.$/);
      await expect
        .poll(() => witnesses.page.getByRole("img", { name: "Healthy", exact: true }).isVisible())
        .toBe(!isNearlyFull);
    };
    const leader = async () => {
      const { status } = await witnesses.edge.admin.getStatus({});
      return must(
        status?.masters.find(({ role }) => role === "leader"),
        "there is a leader",
      );
    };

    beforeAll(async () => {
      const { page, problems } = await openVisitor(browser, { url: cluster.origin, context: visitor.context });
      pageProblems = problems;
      const holdfast = new CommandLine(path.join(folder, "profile"));
      witnesses = { cluster, page, holdfast, edge: await signIn(cluster.origin, account) };
      await page.goto("/admin");
    });
    afterAll(() => witnesses.page.close());

    test("every figure matches what is on the disks", async () => {
      await untilProtected();
      expect((await expectTrueFigures(witnesses)).chunks.whole).toBeGreaterThan(0);
      expect([...visitor.problems, ...pageProblems]).toEqual([]);
    });

    // CI covers offline nodes and paused repair in admin.browser.test.ts, and real repairs in its chaos runs.
    if (inject("isSoak"))
      test("shows correct figures while the cluster recovers from a killed node and a killed leader", async () => {
        const { page, edge } = witnesses;
        const { nodes } = await expectTrueFigures(witnesses);
        const name = must(
          Object.keys(nodes).find((each) => nodes[each]?.startsWith("0 ") === false),
          "a node holds replicas",
        );
        const row = page.locator(`[data-node='${name}']`);
        const command = { command: { case: "setHousekeeping" as const, value: { isRepairPaused: true } } };
        await edge.admin.changeFleet({ requestId: randomBytes(16).toString("hex"), command });

        await cluster.killRole(name);
        // Stop the node through the API, because the supervisor would otherwise restart it.
        await edge.admin.stopLocalNode({ name });
        await headline(`${name} is not responding,`);
        await headline(new RegExp(`^${name} is offline, and [1-5] files? (has|have) too few replicas\\.$`));
        const since = await row.getByText(/^offline since \d\d:\d\d$/).innerText();
        const short = await expectTrueFigures(witnesses, name);
        expect(short.chunks.short).toBeGreaterThan(0);

        const first = await leader();
        await cluster.killRole(first.name);
        await expect.poll(async () => (await leader()).term, { timeout: 60_000 }).toBeGreaterThan(first.term);
        // The page must show what the new leader says.
        await page.reload();
        expect(await expectTrueFigures(witnesses, name)).toEqual(short);
        await row.getByText(since).waitFor();
        await row.getByText("chunks not known").waitFor();

        await page.getByRole("region", { name: "Repair" }).getByRole("button", { name: "Resume repair…" }).click();
        await page.getByRole("dialog").getByRole("button", { name: "Resume repair" }).click();
        await headline(`${name} is offline, but all 5 files have 3 replicas.`);
        const repaired = await expectTrueFigures(witnesses, name);
        expect(repaired.chunks).toEqual({ whole: short.chunks.whole + short.chunks.short, short: 0, missing: 0 });
        // Wait, to check that the figures do not drift over time.
        await delay(5 * 60_000);
        expect(await expectTrueFigures(witnesses, name)).toEqual(repaired);
        await row.getByText(since).waitFor();

        await page.getByRole("button", { name: `Start ${name}` }).click();
        await untilProtected();
      }, 900_000);

    // CI covers an offline master in headline.test.ts.
    if (inject("isSoak"))
      test("names a master that cannot be reached", async () => {
        const { page } = witnesses;
        const name = (await leader()).name === "master-3" ? "master-2" : "master-3";
        const warning = page.getByText(`${name} cannot be reached. If another master fails,`);
        const pid = must(await cluster.pidOf(name), "the master runs");
        process.kill(pid, "SIGSTOP");
        try {
          await headline(`${name} is offline,`);
          await warning.waitFor();
        } finally {
          process.kill(pid, "SIGCONT");
        }
        await warning.waitFor({ state: "detached", timeout: 60_000 });
        expect([...visitor.problems, ...pageProblems]).toEqual([]);
      });
  });

  // CI kills masters during uploads in its chaos runs, and has retries of parts in upload-queue.test.ts.
  if (inject("isSoak"))
    test("an upload succeeds although the leader dies", async () => {
      const { page } = visitor;
      const { status } = await (await signIn(cluster.origin, account)).admin.getStatus({});
      const leader = must(
        status?.masters.find(({ role }) => role === "leader"),
        "there is a leader",
      );
      const bytes = randomBytes(17_000_000);
      await writeFile(path.join(folder, "late.bin"), bytes);
      const firstPart = page.waitForRequest(/\/parts\//);
      await dropPaths(page, [path.join(folder, "late.bin")]);
      await firstPart;
      await cluster.killRole(leader.name);
      await rowOf(page, "late.bin").waitFor({ timeout: 90_000 });
      expect(sha256(await downloaded("late.bin"))).toBe(sha256(bytes));
    });

  test("the timeline lists events about masters, and has no data from before the cluster started", async () => {
    const { page } = visitor;
    await page.goto("/admin/timeline?q=master");
    const events = page.getByRole("region", { name: /^Events/ });
    // CI covers crash events in npm-start.process.test.ts, and election events in fleet-answers.sim.test.ts.
    const expected = inject("isSoak")
      ? [/master-\d crashed and was restarted/, /master-\d stopped responding/]
      : [/master-\d/];
    for (const words of expected) await events.getByText(words).first().waitFor();
    await page.getByText(/ (had 3 replicas|could be read)/).waitFor();
    await page.getByRole("slider", { name: "Time", exact: true }).press("Home");
    await page.getByText("Nothing was recorded at this time.").waitFor();
    await page.waitForURL(/at=\d+/);
    await page.getByLabel("Filter events").fill("video.mp4");
    await events.getByText("No matching events.").waitFor();
    expect(await axeFindings(page)).toEqual([]);
  });
});
