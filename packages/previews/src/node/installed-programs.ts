import type { Logger } from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";
import { converters, type Converter } from "../core/conversion.ts";
import { findConversionObstacle } from "./converters.ts";
import { canConvertVideos } from "./ffmpeg.ts";
import { findOcrLanguages } from "./tesseract.ts";

interface Deps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Turns off text recognition, even if tesseract is installed. */
  readonly isOcrOff?: boolean;
}

/** The result of a check, and the monotonic time until which it is reused. */
interface Check<T> {
  readonly result: Promise<T>;
  readonly untilMs: number;
}

/** How long the result of a check is reused. */
const reusedMs = 300_000;
const logMessages = { libreoffice: "thumbnails.no_pages", ghostscript: "thumbnails.no_postscript" } as const;

/**
 * Checks which optional programs are installed, and notices programs that are installed while the gateway runs. Each
 * check runs only when its result is needed, because it starts other processes.
 */
export class InstalledPrograms {
  readonly #deps: Deps;
  #converters: Check<readonly Converter[]> | undefined;
  #ocr: Check<boolean> | undefined;
  #ffmpeg: Check<boolean> | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Returns the converters that are installed and can run in their sandbox. */
  converters(): Promise<readonly Converter[]> {
    const isFirst = this.#converters === undefined;
    this.#converters = this.#repeatIfDue(this.#converters, () => this.#findConverters(isFirst));
    return this.#converters.result;
  }

  /** Returns whether text recognition is turned on and tesseract has a language. */
  async hasOcr(): Promise<boolean> {
    if (this.#deps.isOcrOff === true) return false;
    this.#ocr = this.#repeatIfDue(this.#ocr, async () => (await findOcrLanguages()).length > 0);
    return this.#ocr.result;
  }

  /** Returns whether ffmpeg can convert videos for browsers. */
  hasFfmpeg(): Promise<boolean> {
    this.#ffmpeg = this.#repeatIfDue(this.#ffmpeg, canConvertVideos);
    return this.#ffmpeg.result;
  }

  #repeatIfDue<T>(last: Check<T> | undefined, check: () => Promise<T>): Check<T> {
    const nowMs = this.#deps.clock.monotonicMs();
    return last !== undefined && last.untilMs > nowMs ? last : { result: check(), untilMs: nowMs + reusedMs };
  }

  async #findConverters(isFirst: boolean): Promise<readonly Converter[]> {
    const obstacles = await Promise.all(converters.map(findConversionObstacle));
    return converters.filter((converter, index) => {
      const reason = obstacles[index];
      if (isFirst && reason !== undefined) this.#deps.logger.info(logMessages[converter], { reason });
      return reason === undefined;
    });
  }
}
