export { MemoryTarget, type TargetCall } from "./memory-target.ts";
