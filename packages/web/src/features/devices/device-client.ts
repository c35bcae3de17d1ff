import { createClient } from "@connectrpc/connect";
import { DeviceService } from "@holdfast/proto/devices/v1/devices";
import { translated, transport } from "../../lib/rpc.ts";

export const devices = translated(createClient(DeviceService, transport));
