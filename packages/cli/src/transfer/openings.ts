import { setTimeout as delay } from "node:timers/promises";
import { ignoreHoldfastError, unreadableReason } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Session } from "../session.ts";

/** More than these are a bulk download. */
const filesMax = 20;
const waitMsMax = 100;

/** Puts the files that a command reads into Recent. The requests run beside the reads, and their errors are ignored. */
export class Openings {
  readonly #session: Session;
  readonly #requests: Promise<unknown>[] = [];

  constructor(session: Session) {
    this.#session = session;
  }

  /** A file that is lost or unavailable does not count as opened. */
  record({ entryId, unreadable }: Entry): void {
    if (this.#requests.length < filesMax && unreadableReason(unreadable) === undefined)
      this.#requests.push(this.#session.drive.recordOpening({ entryId }).catch(ignoreHoldfastError));
  }

  /** After the last read: gives unanswered requests a moment, because the end of the process would cancel them. */
  async finish(): Promise<void> {
    await Promise.race([Promise.all(this.#requests), delay(waitMsMax, undefined, { ref: false })]);
  }
}
