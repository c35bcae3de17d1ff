import { createClient } from "@connectrpc/connect";
import { OfficeService } from "@holdfast/proto/office/v1/office";
import { translated, transport } from "./rpc.ts";

export const officeClient = translated(createClient(OfficeService, transport));
