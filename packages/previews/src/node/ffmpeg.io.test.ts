import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { reasonOf } from "../core/failure.ts";

/** Runs ffmpeg once without finding it, and once after using up all file descriptors. */
const script = `
  import { openSync } from "node:fs";
  import { decodeFrames } from ${JSON.stringify(new URL("ffmpeg.ts", import.meta.url))};
  const run = () => decodeFrames([], { sidePx: 1, onFrame: () => false }).catch((error) => error.message);
  process.env.PATH = "/nonexistent";
  console.log(String(await run()));
  try { for (;;) openSync("/dev/null"); } catch { console.log(await run()); }
`;

test("a temporary failure to start ffmpeg is not mistaken for a missing ffmpeg", async () => {
  const command = ["-c", 'ulimit -n 256 && exec "$0" --input-type=module -e "$1"', process.execPath, script];
  const [missing, failure = ""] = (await promisify(execFile)("sh", command)).stdout.split("\n");
  expect([missing, failure]).toEqual(["undefined", "spawn ffmpeg EMFILE"]);
  expect(reasonOf(failure)).toBe("crashed");
});
