import { describe, expect, it } from "vitest";
import { readTracingConfig } from "./tracing-config.ts";

const on = { OTEL_EXPORTER_OTLP_ENDPOINT: "http://collector:4318" };

describe("readTracingConfig", () => {
  it.each([
    {},
    { OTEL_EXPORTER_OTLP_ENDPOINT: "", OTEL_EXPORTER_OTLP_PROTOCOL: "grpc" },
    { ...on, OTEL_SDK_DISABLED: "TRUE" },
    { ...on, OTEL_TRACES_EXPORTER: "none" },
  ])("turns tracing off for %o", (environment) => {
    expect(readTracingConfig(environment)).toBeUndefined();
  });

  it.each([
    [on, "http://collector:4318/v1/traces"],
    [{ OTEL_EXPORTER_OTLP_ENDPOINT: "https://example.org/otlp/" }, "https://example.org/otlp/v1/traces"],
    [{ ...on, OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: "http://other/spans" }, "http://other/spans"],
  ])("finds the URL in %o", (environment, url) => {
    expect(readTracingConfig(environment)?.url.href).toBe(url);
  });

  it.each([
    ["", "", 0.01, true],
    ["", "0.5", 0.5, true],
    ["always_on", "0.5", 1, false],
    ["always_off", "", 0, false],
    ["traceidratio", "", 1, false],
    ["parentbased_always_off", "", 0, true],
    ["parentbased_traceidratio", "0.25", 0.25, true],
  ])("reads the sampler '%s' with the argument '%s'", (sampler, argument, ratio, isParentBased) => {
    const environment = { ...on, OTEL_TRACES_SAMPLER: sampler, OTEL_TRACES_SAMPLER_ARG: argument };
    expect(readTracingConfig(environment)).toMatchObject({ ratio, isParentBased, protocol: "http/protobuf" });
  });

  it.each([
    ["OTEL_EXPORTER_OTLP_ENDPOINT", "collector:4318"],
    ["OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "grpc"],
    ["OTEL_TRACES_SAMPLER", "xray"],
    ["OTEL_TRACES_SAMPLER_ARG", "5%"],
    ["OTEL_TRACES_SAMPLER_ARG", "2"],
    ["OTEL_BSP_MAX_QUEUE_SIZE", "0"],
  ])("refuses %s=%s", (name, value) => {
    expect(() => readTracingConfig({ ...on, [name]: value })).toThrow(`${name} must be`);
  });
});
