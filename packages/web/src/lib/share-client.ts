import { createClient } from "@connectrpc/connect";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { translated, transport } from "./rpc.ts";

export const shares = translated(createClient(ShareService, transport));
