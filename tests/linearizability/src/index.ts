export { checkLinearizability } from "./check-linearizability.ts";
export type { CheckOptions, LinearizabilityVerdict } from "./check-linearizability.ts";
export { refusedStep } from "./model.ts";
export type { Model } from "./model.ts";
export { HistoryRecorder } from "./operation.ts";
export type { History, OpenOperation, Operation } from "./operation.ts";
export { connectPaths, pathsModel } from "./paths-model.ts";
export type { PathInput, PathOutput, PathState } from "./paths-model.ts";
export { registerModel } from "./register-model.ts";
export type { RegisterInput, RegisterOutput } from "./register-model.ts";
export {
  applySharing,
  emptyAccounts,
  isPerson,
  listAnswer,
  people,
  sharingModel,
  statAnswer,
} from "./sharing-model.ts";
export type { Person, SharingInput, SharingState } from "./sharing-model.ts";
