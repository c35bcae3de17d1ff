import { createClient } from "@connectrpc/connect";
import { SecurityService } from "@holdfast/proto/drive/v1/drive";
import { translated, transport } from "./rpc.ts";

export const security = translated(createClient(SecurityService, transport));
