import type { Logger } from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";
import { converters, type Converter } from "../core/conversion.ts";
import { findConversionObstacle } from "./converters.ts";
import { findOcrLanguages } from "./tesseract.ts";

/** The optional programs that this machine can run. */
interface Programs {
  readonly converters: readonly Converter[];
  readonly hasOcr: boolean;
}

interface Deps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Turns off text recognition, even if tesseract is installed. */
  readonly isOcrOff?: boolean;
}

/** How long the result of a check is reused. */
const reusedMs = 300_000;
const logMessages = { libreoffice: "thumbnails.no_pages", ghostscript: "thumbnails.no_postscript" } as const;

/** Checks which optional programs are installed, and notices programs that are installed while the gateway runs. */
export class InstalledPrograms {
  readonly #deps: Deps;
  #known: { readonly found: Promise<Programs>; readonly untilMs: number } | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  find(): Promise<Programs> {
    const nowMs = this.#deps.clock.monotonicMs();
    if (this.#known === undefined || this.#known.untilMs <= nowMs)
      this.#known = { found: this.#check(this.#known === undefined), untilMs: nowMs + reusedMs };
    return this.#known.found;
  }

  async #check(isFirst: boolean): Promise<Programs> {
    const { logger, isOcrOff } = this.#deps;
    const [obstacles, languages] = await Promise.all([
      Promise.all(converters.map(findConversionObstacle)),
      isOcrOff === true ? [] : findOcrLanguages(),
    ]);
    const usable = converters.filter((converter, index) => {
      const reason = obstacles[index];
      if (isFirst && reason !== undefined) logger.info(logMessages[converter], { reason });
      return reason === undefined;
    });
    return { converters: usable, hasOcr: languages.length > 0 };
  }
}
