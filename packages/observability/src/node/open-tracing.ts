import { readTracingConfig } from "../tracing-config.ts";
import type { Tracing, TracingOptions } from "./opentelemetry/tracer.ts";

/**
 * Starts tracing for one role if the environment names a collector. Otherwise it returns undefined, and OpenTelemetry
 * is never loaded. Errors: invalidArgument (a wrong `OTEL_` variable).
 */
export async function openTracing(options: TracingOptions): Promise<Tracing | undefined> {
  const config = readTracingConfig(process.env);
  if (config === undefined) return undefined;
  const { startTracing } = await import("./opentelemetry/tracer.ts");
  return startTracing(config, options);
}
