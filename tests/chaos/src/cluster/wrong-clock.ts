import { readFileSync } from "node:fs";

/**
 * Loaded before the program of a process, only in these tests. Sets a wrong clock, whose offset is read from a file at
 * the start and after every SIGUSR2. No setting of Holdfast can do that.
 */
const clockFile = process.env["CHAOS_CLOCK_FILE"];

if (clockFile !== undefined) {
  const trueNow = Date.now;
  let offsetMs = 0;
  const readOffset = (): void => {
    offsetMs = Number(readFileSync(clockFile, "utf8"));
  };
  readOffset();
  process.on("SIGUSR2", readOffset);
  Date.now = () => trueNow() + offsetMs;
}
