import { createClient } from "@connectrpc/connect";
import { LockService } from "@holdfast/proto/sharing/v1/locks";
import { translated, transport } from "../../../lib/rpc.ts";

export const lockClient = translated(createClient(LockService, transport));
