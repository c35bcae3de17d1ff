import { createClient } from "@connectrpc/connect";
import { PhotoService } from "@holdfast/proto/drive/v1/photos";
import { translated, transport } from "../../lib/rpc.ts";

export const photoClient = translated(createClient(PhotoService, transport));
