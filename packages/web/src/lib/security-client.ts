import { createClient } from "@connectrpc/connect";
import { SecurityService } from "@holdfast/proto/drive/v1/drive";
import { translated, transport } from "./rpc.ts";

/** The client of the security service. It is kept out of `rpc.ts`, because the first view does not need it. */
export const security = translated(createClient(SecurityService, transport));
