export { confirmedDateMs } from "./expiry/expiry.ts";
