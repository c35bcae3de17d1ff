import { expect, it } from "vitest";
import { commandNamesOf, withInstalledCommands } from "./command-names.ts";

const message = "Run `holdfast start --check`, or run: holdfast admin fsck\n  holdfast ls && holdfast du";

it("names the commands of a checkout", () => {
  expect(withInstalledCommands(message, commandNamesOf("checkout"))).toBe(
    "Run `npm start -- --check`, or run: npx holdfast admin fsck\n  npx holdfast ls && npx holdfast du",
  );
});

it("names the commands of a release, by its path if it is not in PATH", () => {
  expect(withInstalledCommands(message, commandNamesOf("release"))).toBe(message);
  expect(withInstalledCommands("holdfast ls", commandNamesOf("release", "/opt/$&/holdfast"))).toBe(
    "/opt/$&/holdfast ls",
  );
});

it("leaves paths, user names and commands that are already adapted unchanged", () => {
  const text = 'error: holdfast notes.txt, /srv/holdfast is full, "sudo -u holdfast id", `npx holdfast ls`';
  expect(withInstalledCommands(text, commandNamesOf("checkout"))).toBe(text);
});

it.each([
  [
    'Usage: holdfast put FILE. Run "holdfast\n  help put".',
    'Usage: npx holdfast put FILE. Run "npx holdfast\n  help put".',
  ],
  ["suspended (see holdfast suspended ls)", "suspended (see npx holdfast suspended ls)"],
  ['"holdfast search.txt" is in `holdfast trash ls`', '"holdfast search.txt" is in `npx holdfast trash ls`'],
])("finds the commands in %j, and converts them back for a release", (inRelease, inCheckout) => {
  expect(withInstalledCommands(inRelease, commandNamesOf("checkout"))).toBe(inCheckout);
  expect(withInstalledCommands(inCheckout, commandNamesOf("release"))).toBe(inRelease);
});
