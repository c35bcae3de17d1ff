export { createMetrics } from "../memory-metrics.ts";
export { measureEventLoopDelay } from "./event-loop-delay.ts";
export { startHealthServer } from "./health-server.ts";
export type { HealthServer, HealthServerOptions, Readiness } from "./health-server.ts";
export { createJsonLogger, openLogFile } from "./json-logger.ts";
export type { JsonLoggerOptions } from "./json-logger.ts";
export type { LogLevel } from "../logger.ts";
export { openLogOutput } from "./log-output.ts";
export { openTracing } from "./open-tracing.ts";
