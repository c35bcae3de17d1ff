import type { SettingsTable } from "@holdfast/runtime/node";

/** The settings for running a machine behind a load balancer. */
export const healthSettings = {
  healthPort: {
    heading: "Monitoring and stopping",
    type: "integer",
    unit: "TCP port",
    min: 0,
    max: 65_535,
    default: 0,
    help: "the port for this machine's /healthz, /readyz and /metrics; 0 means none",
  },
  healthHost: { type: "text", default: "", help: "the address on which the health port listens; defaults to --host" },
  stopDelaySeconds: {
    type: "integer",
    unit: "seconds",
    min: 0,
    max: 300,
    default: 0,
    help: "how long the gateway accepts new requests after SIGTERM, while a load balancer notices that it is stopping",
  },
  stopGraceSeconds: {
    type: "integer",
    unit: "seconds",
    min: 0,
    max: 3600,
    default: 3,
    help: "how long requests in progress may continue after that delay",
  },
} as const satisfies SettingsTable;
