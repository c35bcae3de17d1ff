import { randomBytes } from "node:crypto";
import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import {
  freePort,
  type LocalMachine,
  signIn as signInByApi,
  startLocalCluster,
  testUser,
  withoutWaits,
} from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";
import { axeFindings } from "./src/accessibility.ts";
import { dropFiles, goWithin, launchBrowser, mustSkipBrowser, openVisitor, rowOf, signIn } from "./src/browser.ts";

/** Three masters and four nodes, as after plain `npm start`, but in one process. */
const firstMachine = ["--masters", "3", "--chunkservers", "4", "--backup-interval-seconds", "5"];

/**
 * Starts a machine. Each gateway gets its own host name, so that the browser stores separate cookies for each gateway.
 */
async function start(
  name: string,
  flags: readonly string[],
  token = "",
): Promise<LocalMachine & { readonly url: string }> {
  const port = await freePort();
  const url = `http://${name}.test:${port}`;
  const machine = await startLocalCluster({
    port,
    flags: [...withoutWaits, "--small", "--name", name, "--public-url", url, ...flags],
    environment: { HOLDFAST_JOIN: token },
  });
  onTestFinished(() => machine.destroy());
  return Object.assign(machine, { url });
}

test.skipIf(mustSkipBrowser("machines"))(
  "two machines are added on the Admin pages, and existing files survive the loss of the first machine",
  async () => {
    const cellar = await start("cellar", firstMachine);
    const bytes = randomBytes(9_000_000);
    const { entryId } = (await (await (await signInByApi(cellar.origin)).put("old.bin", bytes)).json()) as {
      entryId: string;
    };
    const browser = await launchBrowser({ localNames: ["cellar.test", "attic.test"] });
    onTestFinished(() => browser.close());
    const { page, problems } = await openVisitor(browser, { url: cellar.url });
    page.setDefaultTimeout(60_000);
    const says = (sentence: string) => page.getByTestId("tolerance").getByText(sentence).waitFor();
    const add = async (name: string, ...flags: readonly string[]) => {
      await page.getByRole("button", { name: "Add a machine" }).click();
      // The masters of this test listen on localhost only, as they do after a plain `npm start`.
      await page.getByRole("heading", { name: "Other machines can’t reach this one yet" }).waitFor();
      await page.getByLabel("Address that other machines use to reach this one").fill("192.168.1.10");
      await page.getByText("npm start -- --advertise-host 192.168.1.10").waitFor();
      await page.getByRole("button", { name: "Continue with this machine only" }).click();
      await page.getByLabel("Zone", { exact: true }).fill(name);
      await page.getByRole("button", { name: "Generate join command" }).click();
      const [token, ...place] = (await page.getByTestId("join-line").innerText())
        .replace("npx holdfast join ", "")
        .split(" ");
      const machine = await start(name, [...place, ...flags], token);
      await page.getByRole("heading", { name: `${name} has joined` }).waitFor();
      expect(await axeFindings(page)).toEqual([]);
      await page.getByRole("link", { name: "Overview" }).click();
      return machine;
    };

    await signIn(page, testUser);
    await goWithin(page, "/admin");
    await says("Everything depends on one machine, cellar.");
    await page.getByText("Save your backup key").waitFor();
    await page.getByRole("button", { name: "Save the backup key" }).click();
    await page.getByText("a restore can go back to").waitFor();
    await page.getByRole("button", { name: "Download the key", disabled: true }).waitFor();
    // The server must also refuse, even if the browser takes the connection for secure.
    await page.evaluate(() => Reflect.defineProperty(globalThis, "isSecureContext", { value: true }));
    await goWithin(page, "/admin");
    await page.getByRole("button", { name: "Save the backup key" }).click();
    await page.getByRole("button", { name: "Download the key" }).click();
    await page.getByRole("alert").getByText("This connection is not encrypted.").waitFor();
    const keyFile = path.join(cellar.dataPath, "backup.key");
    const { key } = await (await signInByApi(cellar.origin)).admin.downloadBackupKey({});
    expect(`${key}\n`).toBe(await readFile(keyFile, "utf8"));
    await goWithin(page, "/admin");
    await page.getByText("Delete the backup key from cellar").waitFor();
    await rm(keyFile);
    await page.getByText("Delete the backup key from cellar").waitFor({ state: "detached" });
    const attic = await add("attic", "--backup-interval-seconds", "5");
    await add("slip", "--master", "no");
    await says("cellar is a single point of failure.");
    await page
      .locator("[data-upkeep='Metadata backup']")
      .getByText(/ s ago, on [23] machines/)
      .waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await page.getByRole("button", { name: "Add master role…" }).click();
    await page.getByRole("button", { name: "Add master role", exact: true }).click();
    await says("The cluster can survive the loss of any one machine.");
    await page
      .locator("[data-upkeep=Masters]")
      .getByText(/commits in .+ ms, max \d/)
      .waitFor();
    await page.getByRole("link", { name: "Machines", exact: true }).click();
    await page.getByRole("link", { name: "Masters", exact: true }).first().click();
    for (const name of ["slip", "cellar"]) {
      await page.getByRole("row", { name }).getByRole("button").first().click();
      await page.getByRole("dialog").getByRole("button", { name: "Transfer leadership" }).click();
      await page.getByRole("row", { name }).getByText("leader", { exact: true }).waitFor();
      await page.getByText(/^master-\d+ transferred leadership\.$/).waitFor();
    }

    await page.getByRole("link", { name: "Holdfast" }).first().click();
    await rowOf(page, "old.bin").waitFor();
    await cellar.kill();
    await page.getByRole("button", { name: "Switch server" }).click();
    await page.waitForURL(`${attic.url}/signin`);
    await signIn(page, testUser, attic.url);
    const download = await (await signInByApi(attic.origin)).get(BigInt(entryId));
    expect(bytes.equals(Buffer.from(await download.arrayBuffer()))).toBe(true);
    await page.getByRole("link", { name: "Admin" }).click();
    await page.locator("[data-problem=machine_away]").waitFor();
    await says("Every online machine is a single point of failure.");
    await page.getByRole("link", { name: "cellar" }).first().click();
    await page.locator("[data-action=Remove]").getByText("Not possible now: ").click();
    await page.getByLabel("Remove without draining first").check();
    await page.getByLabel("Type cellar to confirm").fill("cellar");
    await page.getByRole("button", { name: "Remove permanently" }).click();
    await page.getByRole("heading", { name: "The cluster has no machine “cellar”" }).waitFor();
    await page.goto(attic.url);
    await rowOf(page, "old.bin").waitFor();
    await page.getByText(/of [\d.]+ [GT]B used/).waitFor();
    await dropFiles(page, [{ name: "new.txt", text: "x".repeat(10_000) }]);
    await rowOf(page, "new.txt").waitFor();
    expect(problems).toEqual([]);
  },
);
