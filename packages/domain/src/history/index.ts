export { confirmedDateMs } from "./expiry/expiry.ts";
export { isBeingRewound } from "./rewind/decide.ts";
