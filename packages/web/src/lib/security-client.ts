import { createClient } from "@connectrpc/connect";
import { SecurityService } from "@holdfast/proto/drive/v1/drive";
import { translated, transport } from "./rpc.ts";

/** The client for the security service. It is separate from `rpc.ts`, because the first view does not need it. */
export const security = translated(createClient(SecurityService, transport));
