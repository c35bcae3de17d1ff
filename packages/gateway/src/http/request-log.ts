import type { ServerResponse } from "node:http";
import {
  durationHistogram,
  type Counter,
  type Gauge,
  type Histogram,
  type Logger,
  type Metrics,
} from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";

export interface LoggedRequest {
  readonly method: string;
  /** Name of the route, not the URL, which can contain file names. */
  readonly route: string;
  readonly requestId: string;
}

export interface RequestLogDeps {
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly clock: Clock;
  /** Called for every answer with a status of 500 or above, except to health checks. */
  readonly onFailure: () => void;
}

const durationBoundsMs = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 60_000];

/** Logs each request and updates the metrics when its response has ended. */
export class RequestLog {
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  readonly #clock: Clock;
  readonly #onFailure: () => void;
  readonly #running: Gauge;
  readonly #answered = new Map<string, Counter>();
  readonly #durations = new Map<string, Histogram>();
  #runningCount = 0;

  constructor({ logger, metrics, clock, onFailure }: RequestLogDeps) {
    this.#onFailure = onFailure;
    this.#logger = logger;
    this.#metrics = metrics;
    this.#clock = clock;
    this.#running = metrics.gauge({ name: "holdfast_gateway_requests_running", help: "Requests in progress." });
  }

  /** Logs the request when its response has ended. */
  follow(response: ServerResponse, request: LoggedRequest): void {
    const startedMs = this.#clock.monotonicMs();
    this.#countRunning(1);
    response.once("close", () => {
      this.#countRunning(-1);
      const status = response.writableFinished || response.statusCode >= 500 ? response.statusCode : 499;
      this.#tell(request, status, this.#clock.monotonicMs() - startedMs);
    });
  }

  #countRunning(change: number): void {
    this.#runningCount += change;
    this.#running.set(this.#runningCount);
  }

  #tell(request: LoggedRequest, status: number, ms: number): void {
    const { method, route, requestId } = request;
    const fields = { method, route, requestId, status, ms: Math.round(ms * 10) / 10 };
    // Health checks come every second, so only log them at debug level.
    if (request.route.startsWith("/")) this.#logger.debug("http.request", fields);
    else if (status < 500) this.#logger.info("http.request", fields);
    else {
      this.#logger.warn("http.request", fields);
      this.#onFailure();
    }
    this.#answeredOf(request.route, `${Math.floor(status / 100)}xx`).add();
    this.#durationOf(request.route).observe(ms);
  }

  // Caches the metrics by name, because this runs for every request.
  #answeredOf(route: string, status: string): Counter {
    const key = `${status} ${route}`;
    const known = this.#answered.get(key);
    if (known !== undefined) return known;
    const name = "holdfast_gateway_requests_total";
    const help = "Requests by route and class of status.";
    const made = this.#metrics.counter({ name, help, labels: { route, status } });
    this.#answered.set(key, made);
    return made;
  }

  #durationOf(route: string): Histogram {
    const known = this.#durations.get(route);
    if (known !== undefined) return known;
    const name = "holdfast_gateway_request_duration_seconds";
    const help = "Time from head to end of answer.";
    const made = durationHistogram(this.#metrics, { name, help, labels: { route } }, durationBoundsMs);
    this.#durations.set(route, made);
    return made;
  }
}
