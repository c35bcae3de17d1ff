import { AxeBuilder } from "@axe-core/playwright";
import type { Page } from "playwright-core";

/** Returns all findings of axe for the page or a part of it. */
export async function axeFindings(page: Page, part = "html"): Promise<string[]> {
  // Text that is still fading in has too little contrast.
  await page.evaluate(async () => {
    await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
    const ending = document.getAnimations().filter(({ effect }) => Number(effect?.getComputedTiming().endTime) < 1000);
    await Promise.allSettled(ending.map(({ finished }) => finished));
  });
  const { violations } = await new AxeBuilder({ page })
    // The page has no frames of other origins, for which axe would open a second tab.
    .setLegacyMode()
    // All rules run, but axe does not describe the thousands of elements that pass.
    .options({ resultTypes: ["violations"] })
    .include(part)
    .withTags(["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"])
    .analyze();
  return violations.map((one) => `${one.id}: ${one.nodes.map((node) => node.target.join(" ")).join(", ")}`);
}
