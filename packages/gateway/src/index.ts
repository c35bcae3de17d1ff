export { createMemoryPasswordHasher } from "./auth/secrets/memory-password-hasher.ts";
export type { StartedSession } from "./auth/session-deps.ts";
export type { Caller } from "./fs/caller.ts";
export type { RequestScope } from "./fs/ports.ts";
export { defaultGatewayConfig, type GatewayConfig } from "./gateway-config.ts";
export type { Gateway } from "./gateway.ts";
export { buildGateway, type GatewayPorts } from "./server.ts";
