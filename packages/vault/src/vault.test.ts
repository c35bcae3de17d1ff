import { base64, base64urlnopad } from "@scure/base";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { defaultConfig, readConfig, writeConfig } from "./config.ts";
import {
  createHeader,
  decryptChunks,
  encryptChunks,
  headerBytes,
  plainSizeOf,
  readHeader,
  storedChunkBytes,
  storedRangeOf,
  storedSizeOf,
} from "./content.ts";
import {
  createMasterKeys,
  createRecoveryCode,
  normaliseRecoveryCode,
  unlockKeyFile,
  writeKeyFile,
  type Bytes,
  type MasterKeys,
} from "./keys.ts";
import { contentFolderPath, decryptName, encryptName, rootFolderId } from "./names.ts";

/** cryptofs 2.9.0 wrote this vault, which has the file /Notes/hello.txt. */
const sample = {
  password: "correct horse",
  config:
    "eyJraWQiOiJtYXN0ZXJrZXlmaWxlOm1hc3RlcmtleS5jcnlwdG9tYXRvciIsImFsZyI6IkhTMjU2IiwidHlwIjoiSldUIn0.eyJqdGkiOiIxNjI0NTJiZC04YjE2LTQxNjAtOGRkZS0yZGRjYzJlYzI2YWEiLCJmb3JtYXQiOjgsImNpcGhlckNvbWJvIjoiU0lWX0dDTSIsInNob3J0ZW5pbmdUaHJlc2hvbGQiOjIyMH0.yA66j1613ZqTNu2L9xT_MGFUPDGkHZGwQ22cHIHCkzg",
  keyFile: {
    version: 999,
    scryptSalt: "i+K6eLoaIoI=",
    scryptCostParam: 32768,
    scryptBlockSize: 8,
    primaryMasterKey: "36t6lxQ5B67NKRzu2a00bI8yoYAGDKaydAS1bOO+v4/StA88AMeAbw==",
    hmacMasterKey: "XujJCd7eDCPzsE4KO34xkIOw9jwRtqz5wjDQIBuSo8LchtCXJKZiPQ==",
    versionMac: "fETUZLTrz10c7o+4v3YfjFxGwQfzq72SG3GFnQwxZKU=",
  },
  rootPath: "d/SY/EAIJYTMSFXPUT26SH3DPY5S2YCSW3L",
  rootIdBackup:
    "UdENf3dyQem6/AihTkbihT06lnj21PMtFPdhINCQWNtnD39262+6v6ww0YWsjQSAJRST4enN5YEa6Tk4dy+KjyKVaozzijRVFCCv28o/QEQbim7UeV6XSLGiLtaYCztb",
  folderName: "Oz3uPxjZ43JZhVh5_A_Y8_hlKlZC.c9r",
  folderId: "66a5200c-4303-4ffc-aee1-7a14847c1437",
  folderPath: "d/NX/6DWKD35YIPLVR2PUPIM2SW373T6SN6",
  fileName: "lgJIdr_2QHJVHKFzxHEaIFeyqf8j1lxvIA==.c9r",
  file: "sDxHEm2mz4jtZLl4uFPLOk0leqOtJKj/5IsGqtTcBS4QSAauS2cK5vxvrW8+ptdTgdiGs7/m76Q1QUWZFrVogFbIYaE/l7O7U6Eq9t8SkkNzJssfrWhY9GmsnkgjvDNUbMwTCUR/nyrAm8ulEAT+fsbrWQ==",
};

const random = (length: number) => crypto.getRandomValues(new Uint8Array(length));
const problem = (name: string) => expect.objectContaining({ problem: name });
const patterned = (length: number) => Uint8Array.from({ length }, (_, position) => position % 251);

let keys: MasterKeys;
beforeAll(async () => {
  keys = await unlockKeyFile(JSON.stringify(sample.keyFile), sample.password);
});

async function encrypt(plain: Bytes): Promise<Bytes> {
  const file = await createHeader(keys, random);
  return new Uint8Array(Buffer.concat([file.header, await encryptChunks(file, 0, plain, random)]));
}

async function decrypt(stored: Bytes): Promise<Buffer> {
  return Buffer.from(await decryptChunks(await readHeader(keys, stored), 0, stored.subarray(headerBytes)));
}

test("reads a vault of Cryptomator's own library, and chooses the same names", async () => {
  const config = await readConfig(sample.config)(keys);
  const paths = [rootFolderId, sample.folderId].map((id) => contentFolderPath(keys, id).join("/"));
  expect(paths).toEqual([sample.rootPath, sample.folderPath]);
  expect(decryptName(keys, sample.folderId, sample.fileName)).toEqual({ name: "hello.txt", conflictSuffix: "" });
  expect(encryptName({ ...keys, ...config }, rootFolderId, "Notes")).toEqual({ storedName: sample.folderName });
  expect(String(await decrypt(new Uint8Array(base64.decode(sample.file))))).toBe("Hello from cryptofs");
  // This file has a chunk without content.
  expect(await decrypt(new Uint8Array(base64.decode(sample.rootIdBackup)))).toHaveLength(0);
});

describe("key files", () => {
  test("a new key file opens with its password in either Unicode form, and with no other", async () => {
    const text = await writeKeyFile(keys, "caf\u00e9", random);
    expect(JSON.parse(text)).toMatchObject({ version: 999, versionMac: sample.keyFile.versionMac });
    expect(await unlockKeyFile(text, "cafe\u0301")).toEqual(keys);
    await expect(unlockKeyFile(text, "cafe")).rejects.toEqual(problem("wrongPassword"));
  });

  test.each([
    [{ scryptCostParam: 2 ** 19 }, "unsupported"],
    [{ scryptCostParam: 1000 }, "damaged"],
    [{ scryptSalt: undefined }, "damaged"],
    [{ primaryMasterKey: "AAAA" }, "damaged"],
    [{ hmacMasterKey: base64.encode(new Uint8Array(40)) }, "damaged"],
  ])("a key file with %j is %s", async (change, expected) => {
    const text = JSON.stringify({ ...sample.keyFile, ...change });
    await expect(unlockKeyFile(text, sample.password)).rejects.toEqual(problem(expected));
  });

  test("a recovery code is recognised however it is typed", () => {
    const code = createRecoveryCode(patterned);
    expect(code).toMatch(/^0\w{3}(-\w{4}){7}$/);
    const typed = code.toLowerCase().replaceAll("-", " ").replaceAll("0", "o").replaceAll("1", "l");
    expect(normaliseRecoveryCode(` ${typed}\n`)).toBe(code);
  });
});

describe("the token", () => {
  const tokenWith = (position: number, change: object) => {
    const parts = sample.config.split(".");
    const fields = JSON.parse(Buffer.from(parts[position] ?? "", "base64url").toString()) as object;
    return parts.with(position, base64urlnopad.encode(Buffer.from(JSON.stringify({ ...fields, ...change })))).join(".");
  };

  test("is accepted only unchanged and with its own keys", async () => {
    const token = await writeConfig(keys, "id");
    expect(await readConfig(`${token}=\n`)(keys)).toEqual(defaultConfig);
    await expect(readConfig(token)(createMasterKeys(random))).rejects.toEqual(problem("wrongSignature"));
    await expect(readConfig(tokenWith(1, { shorteningThreshold: 40 }))(keys)).rejects.toEqual(
      problem("wrongSignature"),
    );
  });

  test.each([
    [0, { kid: "hub+https://hub.example.org/api/vaults/1/" }],
    [0, { alg: "RS256" }],
    [1, { format: 9 }],
    [1, { cipherCombo: "SIV_CTRMAC" }],
  ])("part %i with %j is unsupported, before any password is needed", (position, change) => {
    expect(() => readConfig(tokenWith(position, change))).toThrow(problem("unsupported"));
  });

  test.each(["", "not a token", sample.config.slice(0, 100)])("the text %j is damaged", (text) => {
    expect(() => readConfig(text)).toThrow(problem("damaged"));
  });
});

describe("names", () => {
  const encrypted = (name: string) => encryptName({ ...keys, ...defaultConfig }, "id", name);

  test("a name of more than 146 bytes is shortened", () => {
    expect(encrypted("x".repeat(146)).fullName).toBeUndefined();
    const { storedName, fullName = "" } = encrypted("x".repeat(147));
    expect(storedName).toMatch(/^[\w-]{27}=\.c9s$/);
    expect(decryptName(keys, "id", fullName)?.name).toBe("x".repeat(147));
  });

  test("a conflicted copy keeps its name, whichever suffix a sync client adds", () => {
    const suffixes = fc.constantFrom(
      "",
      " (conflicted copy)",
      "-laptop",
      "_conflict-20270105-101500",
      ".sync-conflict-1",
    );
    fc.assert(
      fc.property(fc.string({ unit: "grapheme", minLength: 1, maxLength: 12 }), suffixes, (name, conflictSuffix) => {
        const { storedName, fullName = storedName } = encrypted(name);
        const copyName = fullName.replace(".c9r", `${conflictSuffix}.c9r`);
        expect(decryptName(keys, "id", copyName)).toEqual({ name: name.normalize("NFC"), conflictSuffix });
      }),
    );
  });

  test.each(["photo.jpg", "dirid.c9r", sample.fileName])("%s is not a name in the top folder", (storedName) => {
    expect(decryptName(keys, rootFolderId, storedName)).toBeUndefined();
  });
});

describe("contents", () => {
  test.each([0, 1, 32_767, 32_768, 32_769, 100_000])(
    "a file of %i bytes keeps its content and its size",
    async (length) => {
      const stored = await encrypt(patterned(length));
      expect([storedSizeOf(length), plainSizeOf(stored.length)]).toEqual([stored.length, length]);
      expect((await decrypt(stored)).equals(patterned(length))).toBe(true);
    },
  );

  test("any range can be read on its own", async () => {
    const plain = patterned(100_000);
    const stored = await encrypt(plain);
    const file = await readHeader(keys, stored);
    for (const [from, to] of [
      [0, 1],
      [32_767, 32_769],
      [32_768, 65_536],
      [70_000, 100_000],
    ] as const) {
      const { firstChunk, start, end, skippedBytes } = storedRangeOf(from, to);
      const chunks = await decryptChunks(file, firstChunk, stored.subarray(start, end));
      expect(
        Buffer.from(chunks)
          .subarray(skippedBytes, skippedBytes + to - from)
          .equals(plain.subarray(from, to)),
      ).toBe(true);
    }
  });

  test("no nonce is used twice", async () => {
    const file = await createHeader(keys, random);
    const runs = await Promise.all([1, 2].map(() => encryptChunks(file, 0, patterned(40_000), random)));
    const nonces = runs.flatMap((run) => [0, storedChunkBytes].map((at) => run.subarray(at, at + 12).join()));
    expect(new Set(nonces).size).toBe(4);
  });

  test("a changed, reordered, foreign or cut chunk is refused", async () => {
    const [stored, other] = [await encrypt(patterned(65_536)), await encrypt(patterned(65_536))];
    const [header, middle] = [stored.subarray(0, headerBytes), headerBytes + storedChunkBytes];
    const damaged = [
      ...[0, 30, headerBytes, stored.length - 1].map((at) =>
        stored.map((byte, position) => (position === at ? byte ^ 1 : byte)),
      ),
      Buffer.concat([header, stored.subarray(middle), stored.subarray(headerBytes, middle)]),
      Buffer.concat([header, other.subarray(headerBytes)]),
      ...[10, middle + 5, middle + 100].map((length) => stored.subarray(0, length)),
    ];
    for (const bytes of damaged) await expect(decrypt(new Uint8Array(bytes))).rejects.toEqual(problem("damaged"));
  });
});
