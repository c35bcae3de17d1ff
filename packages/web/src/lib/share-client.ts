import { createClient } from "@connectrpc/connect";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { translated, transport } from "./rpc.ts";

/** The client for the share service. It is separate from `rpc.ts`, because the first view does not need it. */
export const shares = translated(createClient(ShareService, transport));
