export { sendEveryCommand, sendEveryQuery, storeAccount, type RunStep } from "./every-request.ts";
export { FullAccount } from "./full-account.ts";
export { CachedStore } from "../../application/cached-store.ts";
