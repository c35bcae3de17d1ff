import { ensurePageBuilt } from "../packages/supervisor/src/page-build.ts";
import { root } from "./run-steps.ts";

await ensurePageBuilt(root, process.execPath, console.error);
