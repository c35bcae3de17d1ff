import { readdir } from "node:fs/promises";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { must } from "@holdfast/base";
import type { Plugin } from "vite";
import { workerScript, type AppBuild } from "../src/features/offline/model/worker-rules.ts";
import { bundle } from "./classic-scripts.ts";

const source = fileURLToPath(new URL("../src/features/offline/service-worker.ts", import.meta.url));

/** Writes the service worker. It begins with the names of the app's files, so that it changes with every version. */
export function serviceWorker(): Plugin {
  return {
    name: "service-worker",
    applyToEnvironment: ({ name }) => name === "client",
    generateBundle: {
      order: "post",
      async handler({ dir = "dist" }, files) {
        const assets = join(dir, "assets");
        const entry = Object.values(files).find((file) => file.type === "chunk" && file.isEntry);
        // The files of the document frame were written with the environment that was built first.
        const written = (await readdir(assets, { recursive: true, withFileTypes: true }))
          .filter((item) => item.isFile())
          .map((item) => relative(assets, join(item.parentPath, item.name)).replaceAll("\\", "/"));
        const appBuild: AppBuild = {
          entry: must(entry, "the app has an entry point").fileName.slice("assets/".length),
          assets: Object.keys(files).flatMap((name) => /^assets\/([^/]+)$/.exec(name)?.[1] ?? []),
          viewerAssets: written.filter((name) => /^frame-\w+\/(?!blank|docx-editor)/.test(name)).sort(),
        };
        const script = `const appBuild = ${JSON.stringify(appBuild)};\n${await bundle(source)}`;
        this.emitFile({ type: "asset", fileName: workerScript, source: script });
      },
    },
  };
}
