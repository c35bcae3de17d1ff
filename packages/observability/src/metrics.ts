/** A value that only increases. */
export interface Counter {
  add(amount?: number): void;
}

/** A value that goes up and down. */
export interface Gauge {
  set(value: number): void;
}

/** Distribution of durations or sizes. */
export interface Histogram {
  observe(value: number): void;
}

/** Names have the form `holdfast_<component>_<noun>_<unit>`. */
export interface MetricDescription {
  readonly name: string;
  readonly help: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Port for a process's metrics. Calls with the same name and labels return the same metric. */
export interface Metrics {
  counter(description: MetricDescription): Counter;
  gauge(description: MetricDescription): Gauge;
  histogram(description: MetricDescription, bounds: readonly number[]): Histogram;
  /**
   * Registers `update` to run before every `render`. Use it for gauges that only need a value when they are scraped.
   */
  beforeRender(update: () => void): void;
  /** Prometheus text format. */
  render(): string;
}
