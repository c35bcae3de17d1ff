import { expect, test } from "vitest";
import { planTls, type TlsSettings } from "./tls-settings.ts";

const plain: TlsSettings = {
  https: "off",
  tlsCertificate: "",
  tlsKey: "",
  tlsDirectory: "tls",
  acmeUrl: "https://ca.example/directory",
  port: 443,
  httpPort: 0,
  publicUrl: "https://files.example.org",
  passkeyDomain: "",
};
const files = { tlsCertificate: "chain.pem", tlsKey: "key.pem" };
const hosts = ["files.example.org"];

test.each([
  [{}, undefined],
  [files, { source: "files", hosts: [], httpPort: 0 }],
  [{ https: "acme" }, { source: "acme", hosts, httpPort: 80 }],
  [
    { https: "private", passkeyDomain: "example.org" },
    { source: "private", hosts, httpPort: 0 },
  ],
  [
    { https: "acme", passkeyDomain: "old.org", httpPort: 81 },
    { source: "acme", hosts: [...hosts, "old.org"], httpPort: 81 },
  ],
] as const)("%j is served as %j", (settings, plan) => {
  expect(planTls({ ...plain, ...settings })).toEqual(plan);
});

test.each([
  [{ tlsKey: "key.pem" }, "go together"],
  [{ httpPort: 80 }, "which is off"],
  [{ ...files, https: "acme" }, "leave it out"],
  [{ ...files, publicUrl: "http://files.lan" }, "must begin with https"],
  [{ https: "private", publicUrl: "" }, "--public-url https://files.lan:443"],
  [{ https: "acme", publicUrl: "https://192.0.2.1" }, "needs a name"],
  [{ https: "acme", port: 80 }, "can't share"],
  [{ passkeyDomain: "https://old.org" }, "is a name"],
] as const)("%j is refused", (settings, words) => {
  expect(() => planTls({ ...plain, ...settings })).toThrow(words);
});
