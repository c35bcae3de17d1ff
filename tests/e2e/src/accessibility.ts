import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { AxeBuilder } from "@axe-core/playwright";
import type { Page } from "playwright-core";

const axePath = createRequire(import.meta.resolve("@axe-core/playwright")).resolve("axe-core/axe.min.js");

const standards = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
const allRules = { type: "tag", values: standards } as const;
/** The rules in `allRules` that depend on colours. */
const colourRules = { type: "rule", values: ["color-contrast", "link-in-text-block"] } as const;

/** Returns all findings of axe for the page or a part of it. */
export async function axeFindings(
  page: Page,
  part = "html",
  rules: typeof allRules | typeof colourRules = allRules,
): Promise<string[]> {
  // Wait for animations to finish, because axe would report low contrast for text that is still fading in.
  await page.evaluate(async () => {
    await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
    const ending = document.getAnimations().filter(({ effect }) => Number(effect?.getComputedTiming().endTime) < 1000);
    await Promise.allSettled(ending.map(({ finished }) => finished));
  });
  // AxeBuilder would send and compile its 1.3 MB script twice in every call, although once per document is enough.
  const isOneFrame = page.frames().length === 1;
  if (isOneFrame && !(await page.evaluate(() => "axe" in window))) await page.evaluate(readFileSync(axePath, "utf8"));
  const { violations } = await new AxeBuilder(isOneFrame ? { page, axeSource: "undefined" } : { page })
    // Legacy mode stops axe from opening a second tab. That tab is needed only for cross-origin frames, and the page
    // has none.
    .setLegacyMode()
    // Report only violations, so that axe does not describe the thousands of elements that pass.
    .options({ resultTypes: ["violations"], runOnly: { type: rules.type, values: [...rules.values] } })
    .include(part)
    .analyze();
  return violations.map((one) => `${one.id}: ${one.nodes.map((node) => node.target.join(" ")).join(", ")}`);
}

/** Like `axeFindings`, but checks both the dark and the light theme. Each finding starts with the name of its theme. */
export async function axeFindingsInBothThemes(page: Page, part?: string): Promise<string[]> {
  const findings: string[] = [];
  for (const colorScheme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme });
    // The themes differ only in their colours.
    const rules = colorScheme === "dark" ? colourRules : allRules;
    findings.push(...(await axeFindings(page, part, rules)).map((finding) => `${colorScheme}: ${finding}`));
  }
  return findings;
}
