import { isHoldfastError } from "@holdfast/base";
import { parseRatio, readTracingConfig, tracesUrlOf } from "@holdfast/observability";
import type { SettingsOf, SettingsTable } from "@holdfast/runtime/node";

type Environment = Readonly<Record<string, string | undefined>>;

/** The settings for traces. They are alternatives to `OTEL_` variables, which a configuration file cannot contain. */
export const traceSettings = {
  traceEndpoint: {
    heading: "Tracing",
    type: "text",
    default: "",
    valueName: "URL",
    help: "send traces to this OpenTelemetry collector, such as http://localhost:4318",
  },
  traceRatio: {
    type: "text",
    default: "",
    help: "the fraction of requests to trace, from 0 to 1; defaults to 0.01",
  },
} as const satisfies SettingsTable;

type TraceSettings = SettingsOf<typeof traceSettings>;

/** Returns the `OTEL_` variables that stand for the settings. Roles read their tracing settings only in this form. */
export function traceVariablesOf({ traceEndpoint, traceRatio }: TraceSettings): Environment {
  const url = tracesUrlOf(traceEndpoint);
  return {
    ...(url && { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: url.href }),
    ...(traceRatio !== "" && { OTEL_TRACES_SAMPLER: "parentbased_traceidratio", OTEL_TRACES_SAMPLER_ARG: traceRatio }),
  };
}

/** Describes what is wrong with the settings and the `OTEL_` variables, so that no role has to fail because of them. */
export function traceProblemsOf(settings: TraceSettings, environment: Environment): readonly string[] {
  const { traceEndpoint, traceRatio } = settings;
  const url = tracesUrlOf(traceEndpoint);
  if (traceEndpoint !== "" && url === undefined)
    return ["--trace-endpoint must be a URL that begins with http:// or https://."];
  // Settings are shown in logs and in the list of processes.
  if (url !== undefined && `${url.username}${url.password}${url.search}` !== "")
    return ["--trace-endpoint must not contain a password or a query. Put credentials in OTEL_EXPORTER_OTLP_HEADERS."];
  if (traceRatio !== "" && parseRatio(traceRatio) === undefined)
    return ["--trace-ratio must be a number from 0 to 1, such as 0.05."];
  try {
    readTracingConfig({ ...environment, ...traceVariablesOf(settings) });
    return [];
  } catch (thrown) {
    if (!isHoldfastError(thrown, "invalidArgument")) throw thrown;
    return [thrown.message];
  }
}
