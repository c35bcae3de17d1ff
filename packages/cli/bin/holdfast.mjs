#!/usr/bin/env node
// This script works on Node 20 or later. It hands over to the pinned Node version, which runs the TypeScript directly.
import { realpathSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";

const packageRoot = path.dirname(path.dirname(realpathSync(fileURLToPath(import.meta.url))));
process.argv.splice(2, 0, "holdfast");
await import(path.join(packageRoot, "..", "..", "tools", "launch.mjs"));
