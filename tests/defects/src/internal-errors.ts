/**
 * The log events with which Holdfast reports an error that it did not expect. No fault may cause one, so chaos runs
 * and simulated runs fail on them.
 */
export const internalErrorEvents: readonly string[] = [
  "chunkserver.write_failed",
  "controller.step_crashed",
  "gateway.request_failed",
  "process.uncaught",
  "rpc.handler_failed",
];
