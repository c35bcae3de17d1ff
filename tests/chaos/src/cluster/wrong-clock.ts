import { readFileSync } from "node:fs";

/**
 * The chaos tests preload this module into every process. The module shifts the clock by an offset that is read from a
 * file at startup and after every SIGUSR2. Holdfast itself has no setting for shifting the clock.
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
