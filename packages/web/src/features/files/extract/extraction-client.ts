import { createClient } from "@connectrpc/connect";
import { ExtractionService } from "@holdfast/proto/extraction/v1/extraction";
import { translated, transport } from "../../../lib/rpc.ts";

/** The client that starts, follows and cancels extractions. */
export const extractions = translated(createClient(ExtractionService, transport));
