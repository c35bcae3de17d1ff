/**
 * The number of report ids that are remembered in order to detect duplicates. A gateway retries a report for only a few
 * seconds, so a duplicate is always among the most recent ids.
 */
const reportIdsMax = 1000;

/** Counts the failed requests that gateways report to the leader. */
export class FailedRequests {
  readonly #reportIds = new Set<string>();
  #count = 0;

  /** Adds the failures of a report. A retried report has the same id and is counted only once. */
  note(reportId: string, count: number): void {
    if (this.#reportIds.has(reportId)) return;
    this.#reportIds.add(reportId);
    const [oldest] = this.#reportIds;
    if (oldest !== undefined && this.#reportIds.size > reportIdsMax) this.#reportIds.delete(oldest);
    this.#count += count;
  }

  /** Returns the number of failures since the previous call. */
  take(): number {
    const count = this.#count;
    this.#count = 0;
    return count;
  }
}
