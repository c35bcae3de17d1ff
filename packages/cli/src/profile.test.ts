import { expect, onTestFinished, test, vi } from "vitest";
import { profileFolder, serverAddress } from "./profile.ts";

test.each([
  ["http://127.0.0.1:8080/", "http://127.0.0.1:8080"],
  ["https://example.org/drive/", "https://example.org/drive"],
  ["127.0.0.1:8080", "http://127.0.0.1:8080"],
  ["localhost:8080/", "http://localhost:8080"],
  ["[::1]:8080", "http://[::1]:8080"],
  ["drive.example.org", "https://drive.example.org"],
  ["example.org/drive", "https://example.org/drive"],
])("%s is %s", (typed, address) => expect(serverAddress(typed)).toBe(address));

test.each(["", "ftp://example.org", "two words", "mailto:ada@example.org", "http://"])("%j is refused", (typed) =>
  expect(() => serverAddress(typed)).toThrow("is not a valid server URL"),
);

test("an empty XDG_CONFIG_HOME does not put the token into the working directory", () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("XDG_CONFIG_HOME", "");
  expect(profileFolder()).toMatch(/\.config.holdfast$/);
});
