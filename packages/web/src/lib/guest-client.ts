import { createClient } from "@connectrpc/connect";
import { GuestService } from "@holdfast/proto/sharing/v1/guests";
import { translated, transport } from "./rpc.ts";

/** The client for signing guests in and previewing invitations. A wrong code does not count as an ended session. */
export const guests = translated(createClient(GuestService, transport), true);
