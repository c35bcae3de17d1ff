/** Clients that read and write the settings of buckets, and that fail if a server cannot answer them. */
import { symlink } from "node:fs/promises";
import path from "node:path";
import { expect } from "vitest";
import type { Client, Workplace } from "./client.ts";
import { condaBin, expectStored, guideSnippet, loginOf, prepareS3 } from "./s3-workplace.ts";

const cache = path.resolve(condaBin, "../..");
const minioPython = `${cache}/minio-python/bin/python`;
const flydriveModules = `${cache}/flydrive/node_modules`;
const tofuFolder = `${cache}/opentofu`;

export const minioForPython: Client = {
  name: "MinIO SDK for Python",
  isCostly: true,
  needs: [`${cache}/minio-python/installed`],
  versionCommand: [minioPython, "-c", "import minio; print(minio.__version__)"],
  prepare: prepareS3(path.dirname(minioPython)),
  checks: {
    async "read and delete absent settings, keys with a leading slash"(workplace) {
      await workplace.run("python", [path.join(import.meta.dirname, "minio_settings.py")]);
      await expectStored(workplace, "/data", { "reports/first": "one" });
    },
  },
};

export const flydrive: Client = {
  name: "flydrive",
  isCostly: true,
  needs: [`${cache}/flydrive/installed`],
  versionCommand: [process.execPath, "-p", `require("${flydriveModules}/flydrive/package.json").version`],
  prepare: prepareS3(path.dirname(process.execPath)),
  checks: {
    async "put, copy, move, visibility"(workplace) {
      await symlink(flydriveModules, path.join(workplace.folder, "node_modules"));
      const script = `
        import { Disk } from "flydrive";
        import { S3Driver } from "flydrive/drivers/s3";
        const disk = new Disk(new S3Driver({ bucket: "data", forcePathStyle: true, region: "us-east-1", visibility: "private" }));
        await disk.put("inbox/a.txt", "one");
        await disk.copy("inbox/a.txt", "copy.txt");
        await disk.move("inbox/a.txt", "done/a.txt");
        await disk.setVisibility("copy.txt", "private");
        console.log(await disk.getVisibility("done/a.txt"), await disk.exists("inbox/a.txt"));`;
      expect(await workplace.run("node", [await workplace.write("files.mjs", script)])).toContain("private false");
      await expectStored(workplace, "/data", { "copy.txt": "one", "done/a.txt": "one" });
    },
  },
};

const providerVersion = "6.46.0";

/** Runs OpenTofu. The provider starts slowly, and then waits about a minute for lifecycle rules to settle. */
export function tofu(workplace: Workplace, words: string): Promise<string> {
  return workplace.run("tofu", [...words.split(" "), "-no-color", "-input=false"], { timeoutMs: 280_000 });
}

export const openTofu: Client = {
  name: "Terraform AWS provider",
  isCostly: true,
  needs: [`${tofuFolder}/installed`],
  versionCommand: ["echo", providerVersion],
  async prepare(workplace) {
    await prepareS3(`${tofuFolder}/bin`)(workplace);
    const provider = (await guideSnippet("Terraform and OpenTofu")).replace(
      "https://drive.example.org:9000",
      loginOf(workplace).s3Endpoint,
    );
    await workplace.write("guide.tf", provider);
    await symlink(path.join(import.meta.dirname, "settings.tf"), path.join(workplace.folder, "settings.tf"));
    await tofu(workplace, `init -plugin-dir=${tofuFolder}/plugins`);
  },
  checks: {
    async "apply buckets and their settings"(workplace) {
      await tofu(workplace, "apply -auto-approve");
      await expectStored(workplace, "/configured", { "notes/hello.txt": "Hello" });
    },
    async "a second plan shows no changes"(workplace) {
      expect(await tofu(workplace, "plan")).toContain("No changes.");
    },
    async destroy(workplace) {
      await tofu(workplace, "destroy -auto-approve");
      const { entries } = await workplace.api.drive.listFolder({ folderId: workplace.api.rootId });
      expect(entries.map(({ name }) => name)).toEqual(["data"]);
    },
  },
};
