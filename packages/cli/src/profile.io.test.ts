import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { login } from "./commands/accounts/login.ts";
import { loadProfile, profileFolder } from "./profile.ts";
import { recordedContext } from "./testing/recorded-context.ts";

beforeEach(() => void vi.stubEnv("XDG_CONFIG_HOME", ""));
afterEach(() => void vi.unstubAllEnvs());

// Root ignores permissions, so a file stands in for a folder that cannot be opened.
describe.each([
  ["empty", ""],
  ["inaccessible", import.meta.filename],
])("if HOME is %s", (_, home) => {
  beforeEach(() => void vi.stubEnv("HOME", home));

  test("a script needs only the server and the token", async () => {
    vi.stubEnv("HOLDFAST_SERVER", "https://drive.example.org");
    vi.stubEnv("HOLDFAST_TOKEN", "secret");
    expect(await loadProfile()).toEqual({ server: "https://drive.example.org", token: "secret", gateways: [] });
  });

  test("login gives advice before it asks for the password", async () => {
    const context = recordedContext({ answer: "ada@example.org" });
    await expect(login.run(["--server", "http://127.0.0.1:1"], context)).rejects.toThrow("Set XDG_CONFIG_HOME");
    expect(context.questions).toEqual([]);
  });
});

test("an empty HOME does not put the token into the working directory", async () => {
  vi.stubEnv("HOME", "");
  expect(profileFolder()).toBeUndefined();
  await expect(loadProfile()).rejects.toThrow("You are not signed in");
});
