import { describe, expect, it } from "vitest";
import { chooseLanguage } from "./languages.ts";

describe("chooseLanguage", () => {
  it.each([
    [undefined, "en"],
    ["*", "en"],
    ["de-AT,de;q=0.9,en;q=0.8", "de"],
    ["fr, ES-mx;q=0.8, de;q=0.5", "es"],
    ["de;q=0.2, es", "es"],
    ["de;q=0, fr", "en"],
    ["dev", "en"],
  ])("answers Accept-Language %s with %s", (acceptLanguage, language) => {
    expect(chooseLanguage({ acceptLanguage })).toBe(language);
  });

  it("prefers the cookie, unless it names an unknown language", () => {
    expect(chooseLanguage({ cookie: "a=b; holdfast-language=es", acceptLanguage: "de" })).toBe("es");
    expect(chooseLanguage({ cookie: "holdfast-language=../x", acceptLanguage: "de" })).toBe("de");
    expect(chooseLanguage({ cookie: "not-holdfast-language=es", acceptLanguage: "de" })).toBe("de");
  });
});
