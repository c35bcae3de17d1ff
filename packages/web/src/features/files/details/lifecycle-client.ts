import { createClient } from "@connectrpc/connect";
import { LifecycleService } from "@holdfast/proto/drive/v1/lifecycle";
import { translated, transport } from "../../../lib/rpc.ts";

export const lifecycleClient = translated(createClient(LifecycleService, transport));
