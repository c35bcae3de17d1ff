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
  [{ tlsKey: "key.pem" }, "or neither"],
  [{ httpPort: 80 }, "which is off"],
  [{ ...files, https: "acme" }, "cannot be combined"],
  [{ ...files, publicUrl: "http://files.lan" }, "must begin with https"],
  [{ https: "private", publicUrl: "" }, "--public-url https://files.lan:443"],
  [{ https: "acme", publicUrl: "https://192.0.2.1" }, "requires a domain name"],
  [{ https: "acme", port: 80 }, "cannot share"],
  [{ passkeyDomain: "https://old.org" }, "lower-case domain name"],
] as const)("%j is refused", (settings, words) => {
  expect(() => planTls({ ...plain, ...settings })).toThrow(words);
});
