import { signIn as signInClient } from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";
import { collaborator, startPageCluster } from "../../packages/web/dev/cluster.ts";
import { launchBrowser, mustSkipBrowser, openVisitor, rowOf, signIn } from "./src/browser.ts";
import { ensureBuiltPage } from "./src/built-page.ts";

test.skipIf(mustSkipBrowser("a new cluster"))(
  "a new cluster at the same URL does not show files that were cached from the old cluster",
  async () => {
    await ensureBuiltPage();
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    let cluster = await startPageCluster();
    onTestFinished(() => cluster.stop());
    const { origin } = cluster;
    const { page } = await openVisitor(browser, { url: origin });

    /** Uploads a text file, opens it in the viewer, and returns its entry id and version id. */
    async function storeAndView(text: string): Promise<readonly string[]> {
      const stored = await (await signInClient(origin, collaborator)).put("note.txt", Buffer.from(text));
      const { entryId, versionId } = (await stored.json()) as { entryId: string; versionId: string };
      await signIn(page, collaborator);
      await rowOf(page, "note.txt").dblclick();
      await expect.poll(() => page.getByText(/^Written in the/).textContent()).toContain(text);
      return [entryId, versionId];
    }

    const ids = await storeAndView("Written in the old cluster");
    await cluster.stop();
    cluster = await startPageCluster({ port: Number(new URL(origin).port) });
    expect(await storeAndView("Written in the new cluster")).toEqual(ids);
  },
);
