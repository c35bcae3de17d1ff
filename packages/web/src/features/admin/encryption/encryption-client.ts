import { createClient } from "@connectrpc/connect";
import { EncryptionService } from "@holdfast/proto/encryption/v1/encryption";
import { translated, transport } from "../../../lib/rpc.ts";

/** The client that approves and refuses unlocks. The state of encryption is part of the overview. */
export const unlocks = translated(createClient(EncryptionService, transport));
