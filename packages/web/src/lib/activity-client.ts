import { createClient } from "@connectrpc/connect";
import { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import { translated, transport } from "./rpc.ts";

/** The client for the activity service. It is separate from `rpc.ts`, because the first view does not need it. */
export const activityClient = translated(createClient(ActivityService, transport));
