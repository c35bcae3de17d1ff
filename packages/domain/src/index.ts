export { decodeBatch, encodeBatch } from "./event-codec/event-codec.ts";
export {
  answerQuery,
  applyEventRules,
  changesAccess,
  changesOfEvent,
  controllerRules,
  decide,
  decideStep,
  evolve,
  evolveBatch,
  isRefusedOnFullDisk,
  judgeDecision,
  queryRules,
  rulesOfCommand,
  rulesOfEvent,
  type DeclaredQuery,
} from "./features.ts";
export { jobKinds } from "./job-kinds.ts";
export { foldersInUse } from "./folders-in-use.ts";
