import { readTracingConfig } from "@holdfast/observability";
import { expect, it } from "vitest";
import { traceProblemsOf, traceVariablesOf } from "./trace-settings.ts";

const unset = { traceEndpoint: "", traceRatio: "" };

it("overrides the OTEL_ variables only with the settings that are given", () => {
  const environment = { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: "http://other/", OTEL_TRACES_SAMPLER: "always_on" };
  const variables = traceVariablesOf({ traceEndpoint: "http://collector:4318", traceRatio: "0.2" });
  const config = readTracingConfig({ ...environment, ...variables });
  expect([config?.url.href, config?.ratio]).toEqual(["http://collector:4318/v1/traces", 0.2]);
  expect(traceVariablesOf(unset)).toEqual({});
  expect(traceProblemsOf(unset, environment)).toEqual([]);
});

it.each([
  [{ traceEndpoint: "collector:4318" }, "--trace-endpoint must be a URL"],
  [{ traceEndpoint: "https://ada:secret@collector" }, "--trace-endpoint must not contain a password"],
  [{ traceRatio: "10" }, "--trace-ratio must be a number from 0 to 1"],
  [{ traceEndpoint: "http://collector:4317" }, "OTEL_EXPORTER_OTLP_PROTOCOL must be http/protobuf or http/json"],
])("explains what is wrong with %o", (settings, problem) => {
  const problems = traceProblemsOf({ ...unset, ...settings }, { OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" });
  expect(problems).toEqual([expect.stringContaining(problem)]);
});
