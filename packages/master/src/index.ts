export type { AppliedBatch } from "./application/submission.ts";
export { configFromSettings, masterSettings } from "./config.ts";
export type { MasterConfig, MasterPeer } from "./config.ts";
export { presets } from "./controllers/presets.ts";
export type { Preset } from "./controllers/presets.ts";
export type { DomainEvent } from "@holdfast/domain/kernel";
export { buildMaster } from "./server.ts";
export type { Master, MasterReadiness } from "./server.ts";

export type { MasterPorts } from "./deps.ts";
