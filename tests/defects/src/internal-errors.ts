/**
 * The log events that indicate an unexpected internal error. An injected fault must never cause such an error, so a
 * chaos run or simulated run fails if any of these events is logged.
 */
export const internalErrorEvents: readonly string[] = [
  "chunkserver.write_failed",
  "controller.step_crashed",
  "gateway.request_failed",
  "process.uncaught",
  "rpc.handler_failed",
];
