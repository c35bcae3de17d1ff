export type { Redactor } from "../../support/redactor.ts";
export {
  collectDiagnostics,
  describeSystem,
  jsonText,
  packDiagnostics,
  unpackDiagnostics,
} from "./machine-diagnostics.ts";
export type { Diagnostics } from "./machine-diagnostics.ts";
export { openRedactor } from "./open-redactor.ts";
