/** Clients that publish files. Each check reads the result as a browser would, without a key. */
import { randomBytes } from "node:crypto";
import { homedir } from "node:os";
import path from "node:path";
import { expect } from "vitest";
import type { Client, Workplace } from "./client.ts";
import { guideSnippet, largeContent, prepareS3, shell } from "./s3-workplace.ts";

const guide = "make-a-bucket-public.md";
const strapiFolder = path.join(homedir(), ".cache/holdfast-s3-clients/strapi");
const strapiProvider = `${strapiFolder}/node_modules/@strapi/provider-upload-aws-s3`;
const djangoBin = path.join(homedir(), ".cache/holdfast-s3-clients/django/bin");

/** Creates a bucket with a random name, because public names are unique in the cluster. */
async function newBucket({ api, environment }: Workplace): Promise<string> {
  const name = `site-${randomBytes(6).toString("hex")}`;
  await api.drive.createFolder({ parentId: api.rootId, name });
  environment["S3_BUCKET"] = name;
  return name;
}

/** Downloads a URL without credentials into the file "fetched", and returns the HTTP status. */
async function statusOf(workplace: Workplace, url: string): Promise<number> {
  return Number(await workplace.run("curl", ["--silent", "--output", "fetched", "--write-out", "%{http_code}", url]));
}

/** The checks of `mc anonymous`. They need the alias "holdfast". */
export const mcAnonymousChecks: Client["checks"] = {
  async "`anonymous set`, `get` and `list`"(workplace) {
    const bucket = await newBucket(workplace);
    const { s3Endpoint } = workplace.drive;
    const mc = (words: string) => shell(workplace, `mc ${words.replaceAll("BUCKET", `holdfast/${bucket}`)}`);
    const keys = ["images/a", "downloads/b", "private/c"];
    const statuses = async () => {
      const found = [];
      for (const key of keys) found.push(await statusOf(workplace, `${s3Endpoint}/${bucket}/${key}`));
      return found;
    };
    await workplace.write("file", "content");
    for (const key of keys) await mc(`cp file BUCKET/${key}`);
    expect(await mc("stat BUCKET")).toContain("Anonymous: Disabled");

    await shell(workplace, (await guideSnippet("Make a prefix public", guide)).replaceAll("website", bucket));
    expect(await statuses()).toEqual([200, 200, 403]);
    expect(await mc("anonymous get BUCKET/images/")).toContain("`download`");
    expect((await mc("anonymous list BUCKET")).match(/=> readonly/g)).toHaveLength(2);
    expect(await shell(workplace, `MC_HOST_anyone=${s3Endpoint} mc ls anyone/${bucket}/images/`)).toMatch(/7B .* a\n/);

    for (const permission of ["upload", "public"])
      await expect(mc(`anonymous set ${permission} BUCKET`)).rejects.toThrow("upload-only link");
    await mc("anonymous set none BUCKET/images/");
    expect(await statuses()).toEqual([403, 200, 403]);
    await mc("anonymous set download BUCKET");
    expect([await statuses(), await mc("stat BUCKET")]).toEqual([
      [200, 200, 200],
      expect.stringContaining("Anonymous: Enabled"),
    ]);
    // mc removes only the rule for the given path, and writes the other prefixes back.
    await mc("anonymous set none BUCKET");
    expect(await statuses()).toEqual([403, 200, 403]);
    await mc("anonymous set none BUCKET/downloads/");
    expect(await statuses()).toEqual([403, 403, 403]);
  },
};

export const strapi: Client = {
  name: "Strapi's S3 upload provider",
  isCostly: true,
  needs: [strapiProvider],
  versionCommand: [process.execPath, "-p", `require("${strapiProvider}/package.json").version`],
  prepare: prepareS3(path.dirname(process.execPath)),
  checks: {
    async "public uploads, also in parts; delete"(workplace) {
      await newBucket(workplace);
      await workplace.write("large", largeContent());
      await workplace.write("plugins.js", await guideSnippet("Strapi", guide));
      const script = (call: string) => `
        const env = (name) => process.env[name];
        const plugins = require("./plugins.js")({ env });
        const provider = require("${strapiProvider}").init(plugins.upload.config.providerOptions);
        const file = { hash: "photo_1", ext: ".png", mime: "image/png", stream: require("fs").createReadStream("large") };
        provider.${call}(file).then(() => require("fs").writeFileSync("url", file.url ?? ""));`;
      await workplace.run("node", ["-e", script("uploadStream")]);
      const url = await shell(workplace, "cat url");
      expect(await statusOf(workplace, url)).toBe(200);
      await shell(workplace, "cmp large fetched");
      await workplace.run("node", ["-e", script("delete")]);
      expect(await statusOf(workplace, url)).toBe(403);
    },
  },
};

export const djangoStorages: Client = {
  name: "django-storages",
  isCostly: true,
  needs: [`${djangoBin}/django-admin`],
  versionCommand: [`${djangoBin}/python`, "-c", "import storages; print(storages.__version__)"],
  prepare: prepareS3(djangoBin),
  checks: {
    async "public uploads with `default_acl`, also in parts"(workplace) {
      await newBucket(workplace);
      await workplace.write("large", largeContent());
      await workplace.write("small", "content");
      const program = [
        await guideSnippet("Django", guide),
        "from django.conf import settings",
        "settings.configure(STORAGES=STORAGES)",
        "from django.core.files.storage import default_storage as storage",
        'for name in ["small", "large"]: print(storage.url(storage.save(f"media/{name}", open(name, "rb"))))',
      ];
      const urls = (await workplace.run("python", ["-c", program.join("\n")])).trim().split("\n");
      for (const [position, name] of ["small", "large"].entries()) {
        expect(urls[position]).not.toContain("?");
        expect(await statusOf(workplace, urls[position] ?? "")).toBe(200);
        await shell(workplace, `cmp ${name} fetched`);
      }
    },
  },
};
