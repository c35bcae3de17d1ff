import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { resolveS3Access } from "./s3-access.ts";

function fileWith(text: string): string {
  const folder = mkdtempSync(path.join(tmpdir(), "holdfast-offsite-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(path.join(folder, "file"), text);
  return path.join(folder, "file");
}

const environment = {
  AWS_ACCESS_KEY_ID: "id",
  AWS_SECRET_ACCESS_KEY: "secret",
  AWS_SESSION_TOKEN: "token",
  AWS_ENDPOINT_URL: "https://any",
  AWS_ENDPOINT_URL_S3: "https://s3",
  AWS_DEFAULT_REGION: "north",
};

test("options take precedence over the environment, and a token is used only with its own key", async () => {
  expect(await resolveS3Access({ region: "" }, { ...environment, AWS_CA_BUNDLE: fileWith("PEM") })).toEqual({
    endpoint: "https://s3",
    region: "north",
    authorityPem: "PEM",
    accessKeyId: "id",
    secretAccessKey: "secret",
    sessionToken: "token",
  });
  const options = { accessKeyId: "mine", secretAccessKey: "my secret", region: "south" };
  expect(await resolveS3Access(options, environment)).toMatchObject({ ...options, sessionToken: "" });
});

test.each([
  '# a comment\r\nexport AWS_ACCESS_KEY_ID="a"\r\nAWS_SECRET_ACCESS_KEY=b/c=\r\nAWS_REGION=west\r\n',
  "[default]\naws_access_key_id = a\naws_secret_access_key = b/c=\nregion = west\n[other]\naws_access_key_id = x\n",
])("a credentials file takes precedence over the environment", async (text) => {
  expect(await resolveS3Access({ credentialsFile: fileWith(text) }, environment)).toMatchObject({
    accessKeyId: "a",
    secretAccessKey: "b/c=",
    sessionToken: "",
    region: "west",
    endpoint: "https://s3",
  });
});

test("missing credentials and files are reported", async () => {
  await expect(resolveS3Access({}, {})).rejects.toThrow("AWS_SECRET_ACCESS_KEY in the environment");
  await expect(resolveS3Access({ credentialsFile: fileWith("") }, environment)).rejects.toThrow(/ in \/.*file\.$/);
  await expect(resolveS3Access({ authorityFile: "/no/such.pem" }, environment)).rejects.toThrow("cannot be read");
});
