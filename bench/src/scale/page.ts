import type { GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import { signInByCookie } from "../../../tests/e2e/src/browser.ts";
import { seedAccount, startClusterPage } from "../../../tests/e2e/src/cluster-page.ts";
import { answerOverview } from "../../../tests/e2e/src/made-up-overview.ts";

const roundCount = 5;

/**
 * Times the Admin page in Chromium, each time with an empty cache. A small cluster in this process serves the page and
 * handles the sign-in, while `overview` fetches the data from the large cluster's leader. Returns how many milliseconds
 * it took to show the table of nodes, and to find `nodeName` by searching.
 */
export async function timeOverviewPage(
  overview: () => Promise<GetOverviewResponse>,
  nodeName: string,
): Promise<{ readonly shownMs: readonly number[]; readonly foundMs: readonly number[] }> {
  const shown = await startClusterPage();
  const shownMs: number[] = [];
  const foundMs: number[] = [];
  try {
    for (let round = 0; round < roundCount; round++) {
      const visitor = await shown.visit();
      const { page, context } = visitor;
      await signInByCookie(visitor, seedAccount);
      await answerOverview(page, overview);
      await page.goto("/admin", { waitUntil: "commit" });
      const isShown = () => document.querySelector("[data-node]") !== null && performance.now();
      shownMs.push(Number(await (await page.waitForFunction(isShown)).jsonValue()));
      const fromMs = performance.now();
      await page.getByRole("combobox").fill(nodeName);
      await page.locator("[role=option] [data-state]").first().waitFor();
      foundMs.push(performance.now() - fromMs);
      await page.unrouteAll({ behavior: "wait" });
      await context.close();
    }
  } finally {
    await shown.stop();
  }
  return { shownMs, foundMs };
}
