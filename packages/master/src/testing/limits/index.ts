export { sendEveryCommand, sendEveryQuery, storeAccount, type RunStep } from "./every-request.ts";
export { FullAccount } from "./full-account.ts";
export { RowMap } from "../../application/row-map.ts";
