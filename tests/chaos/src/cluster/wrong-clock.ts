import { readFileSync } from "node:fs";

/**
 * These tests load this module before each process's program. It shifts the clock by an offset, which it reads from a
 * file at startup and after every SIGUSR2. Holdfast itself has no setting for this.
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
