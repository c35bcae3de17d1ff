/** S3 libraries. The checks for the Python libraries are in `s3_libraries.py`. */
import { hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { symlink } from "node:fs/promises";
import path from "node:path";
import { S3, type S3ClientConfig } from "@aws-sdk/client-s3";
import { Upload } from "@aws-sdk/lib-storage";
import { expect } from "vitest";
import type { Client, Workplace } from "./client.ts";
import {
  amazonBin,
  expectLocal,
  expectStored,
  guideSnippet,
  largeContent,
  loginOf,
  prepareS3,
  pythonBin,
  smallFiles,
  storedTree,
  writeTree,
} from "./s3-workplace.ts";

const packageFolder = path.resolve(import.meta.dirname, "../..");

/** Runs a snippet from the guide, and then passes the snippet's variables to a function in `s3_libraries.py`. */
async function runPython(workplace: Workplace, snippet: string, ...call: readonly string[]): Promise<string> {
  const file = await workplace.write("snippet.py", snippet);
  return workplace.run("python", [path.join(import.meta.dirname, "s3_libraries.py"), file, ...call]);
}

function pythonLibrary(name: string, checks: Client["checks"]): Client {
  const version = `from importlib.metadata import version; print(version("${name.toLowerCase()}"))`;
  const python = `${pythonBin}/python`;
  // `aws` is installed together with the libraries, so its presence shows that they are available.
  return {
    name,
    needs: [python, `${pythonBin}/aws`],
    versionCommand: [python, "-c", version],
    prepare: prepareS3(pythonBin),
    checks,
  };
}

export const boto3 = pythonLibrary("boto3", {
  async "upload, list, download, metadata, tags, conditions, presigned addresses and forms"(workplace) {
    // The file is just large enough to make the library use a multipart upload.
    const tree = { ...smallFiles, large: largeContent(8) };
    await writeTree(workplace, "photos", tree);
    await runPython(workplace, await guideSnippet("boto3"), "try_boto3");
    await expectStored(workplace, "/data/photos", tree);
    await expectLocal(workplace, "photos-back", tree);
  },
});

export const pyarrow: Client = {
  ...pythonLibrary("pyarrow", {
    async "datasets, streams, folders"(workplace) {
      const large = largeContent();
      await workplace.write("large", large);
      await runPython(workplace, await guideSnippet("pyarrow"), "try_pyarrow");
      await expectStored(workplace, "/data/moved", { large });
    },
  }),
  isCostly: true,
};

export const deltalake: Client = {
  ...pythonLibrary("deltalake", {
    async "four concurrent writers, compact, vacuum"(workplace) {
      await runPython(workplace, await guideSnippet("deltalake"), "try_deltalake", "8");
      const names = Object.keys(await storedTree(workplace, "/data/events"));
      expect(names.filter((name) => name.startsWith("part-"))).toHaveLength(1);
    },
  }),
  isCostly: true,
};

/** AWS's SDK with the workplace's key. */
export function sdkOf(workplace: Workplace, config: S3ClientConfig = {}): S3 {
  const { s3Endpoint: endpoint, ...credentials } = loginOf(workplace);
  const s3 = new S3({ endpoint, credentials, region: "us-east-1", forcePathStyle: true, maxAttempts: 1, ...config });
  workplace.atEnd(() => s3.destroy());
  return s3;
}

export const javaScriptSdk: Client = {
  name: "AWS SDK for JavaScript",
  needs: [],
  versionCommand: [
    process.execPath,
    "-p",
    `require("${packageFolder}/node_modules/@aws-sdk/client-s3/package.json").version`,
  ],
  prepare: prepareS3(path.dirname(process.execPath)),
  checks: {
    async "buffers, streams, parts"(workplace) {
      const s3 = sdkOf(workplace);
      const tree = { ...smallFiles, streamed: "a".repeat(200_000), large: largeContent() };
      const at = (name: string) => ({ Bucket: "data", Key: `photos/${name}` });
      await Promise.all(
        Object.entries(smallFiles).map(([name, text]) => s3.putObject({ ...at(name), Body: Buffer.from(text) })),
      );
      const stream = createReadStream(await workplace.write("streamed", tree.streamed));
      await s3.putObject({ ...at("streamed"), Body: stream });
      await new Upload({ client: s3, params: { ...at("large"), Body: tree.large } }).done();
      await expectStored(workplace, "/data/photos", tree);
      for (const [name, content] of Object.entries(tree)) {
        const { Body } = await s3.getObject(at(name));
        expect(hash("sha256", (await Body?.transformToByteArray()) ?? "none")).toBe(hash("sha256", content));
      }
    },
    async "list, delete many"(workplace) {
      const s3 = sdkOf(workplace);
      const { Contents = [] } = await s3.listObjectsV2({ Bucket: "data" });
      const { Deleted } = await s3.deleteObjects({
        Bucket: "data",
        Delete: { Objects: Contents.map(({ Key }) => ({ Key })) },
      });
      expect(Deleted).toHaveLength(Object.keys(smallFiles).length + 2);
      expect((await workplace.api.drive.listFolder({ folderId: await workplace.idOf("/data") })).entries).toEqual([]);
    },
  },
  costlyChecks: {
    async "settings from the environment"(workplace) {
      await symlink(path.join(packageFolder, "node_modules"), path.join(workplace.folder, "node_modules"));
      await workplace.run("node", [await workplace.write("snippet.mjs", await guideSnippet("JavaScript"))]);
      await expectStored(workplace, "/data", { "hello.txt": "Hello" });
    },
  },
};

export const awscrt: Client = {
  name: "awscrt",
  isCostly: true,
  needs: [path.join(amazonBin, "../installed")],
  versionCommand: [`${amazonBin}/python`, "-c", "import awscrt; print(awscrt.__version__)"],
  prepare: prepareS3(amazonBin),
  checks: {
    async "upload and download empty, small and multipart objects"(workplace) {
      await workplace.run("python", [path.join(import.meta.dirname, "amazon_native.py")]);
    },
  },
};
