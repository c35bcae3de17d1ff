import type { Locator } from "playwright-core";

/** The device with which a test user operates the web app. */
export type Input = "mouse" | "touch" | "keyboard";

const keyPressesMax = 80;

/** Moves the focus to an element with Tab or Shift+Tab, and fails if these keys do not reach it. */
async function tabTo(target: Locator): Promise<void> {
  for (let count = 0; count < keyPressesMax; count++) {
    const key = await target.evaluate((element) => {
      const active = document.activeElement ?? document.body;
      if (element === active) return undefined;
      return active.compareDocumentPosition(element) & Node.DOCUMENT_POSITION_FOLLOWING ? "Tab" : "Shift+Tab";
    });
    if (key === undefined) return;
    await target.page().keyboard.press(key);
  }
  throw new Error(`The Tab key does not reach ${target.toString()}`);
}

/** Presses a button, or opens a link. With the keyboard, the button must be reachable with Tab. */
export async function press(button: Locator, input: Input): Promise<void> {
  if (input === "mouse") return button.click();
  if (input === "touch") return button.tap();
  await tabTo(button);
  await button.page().keyboard.press("Enter");
}

/** Presses an item of the menu that is opening. With the keyboard, the item must be reachable with the arrow keys. */
export async function pressMenuItem(item: Locator, input: Input): Promise<void> {
  if (input !== "keyboard") return press(item, input);
  const page = item.page();
  await page.locator("[role=menu]:focus-within").filter({ has: item }).last().waitFor();
  for (let count = 0; count < keyPressesMax; count++) {
    if (await item.evaluate((element) => element === document.activeElement)) break;
    await page.keyboard.press("ArrowDown");
  }
  await item.and(page.locator(":focus")).waitFor();
  await page.keyboard.press("Enter");
}

/** Chooses an item of the menu that is opening, and waits until the menu has closed. */
export async function choose(item: Locator, input: Input): Promise<void> {
  await pressMenuItem(item, input);
  await item.waitFor({ state: "hidden" });
}

/** Focuses a field, and types text into it key by key, so that every key could trigger a shortcut. */
export async function typeInto(field: Locator, text: string, input: Input): Promise<void> {
  await (input === "keyboard" ? tabTo(field) : press(field, input));
  await field.page().keyboard.type(text);
}
