import type { FileSystem } from "../fs/file-system.ts";
import type { Requester } from "../fs/requester.ts";
import type { Gateway } from "../gateway.ts";
import type { RequestUsage } from "../http/request-usage.ts";

/** What a tool needs to act for the caller of one request. A tool can make one change. */
export interface ToolContext {
  readonly gateway: Gateway;
  readonly files: FileSystem;
  readonly requester: Requester;
  readonly usage: RequestUsage;
}
