import type { Readiness } from "./health-server.ts";

/** Progress is shown in multiples of this number, so that the routine work of an idle role does not look like progress. */
const countStep = 1000;

/** Counts the work of a role's start, and appends it to the answer of `/readyz` until the role is ready. */
export class StartProgress {
  readonly #unit: string;
  #count = 0;
  #readyAnswerCount = 0;
  #readiness: (() => Readiness) | undefined;

  /** `unit` consists of lower-case words that follow the number, such as "replicas loaded". */
  constructor(unit: string) {
    this.#unit = unit;
  }

  readonly add = (count: number): void => {
    this.#count += count;
  };

  /** Call this as soon as the role can tell whether it is ready. */
  noteStarted(readiness: () => Readiness): void {
    this.#readiness = readiness;
  }

  get hasStarted(): boolean {
    return this.#readiness !== undefined;
  }

  readonly readiness = (): Readiness => {
    const readiness = this.#readiness?.() ?? { isReady: false, reason: "starting" };
    if (readiness.isReady) this.#readyAnswerCount++;
    const count = Math.floor(this.#count / countStep) * countStep;
    // A master can appear ready for a moment, before it learns how much of its log it has to replay.
    if (readiness.isReady || this.#readyAnswerCount > 1 || count === 0) return readiness;
    return { isReady: false, reason: `${readiness.reason} (${count} ${this.#unit})` };
  };
}

/** Reads the progress from the body of a role's `/readyz` response. Returns undefined if it shows none. */
export function parseStartProgress(text: string): { readonly count: number; readonly unit: string } | undefined {
  const [, count, unit] = /\((\d+) ([a-z ]+)\)$/m.exec(text) ?? [];
  return unit === undefined ? undefined : { count: Number(count), unit };
}
