import type { WarningService } from "@holdfast/proto/rewind/v1/warnings";
import { translateSentence } from "../../messages/translate-sentence.ts";
import type { Handlers } from "../call.ts";

/** Handles warnings about mass changes. Only a session can answer one, because an app password may be its subject. */
export const warningHandlers: Handlers<typeof WarningService> = {
  listWarnings: {
    requires: "readAll",
    async handle(_request, { query, language }) {
      const { warnings } = await query("listWarnings", {});
      return { warnings: warnings.map((warning) => translateSentence(warning, language)) };
    },
  },
  getWarningTerms: {
    requires: "person",
    handle: (request, { query }) => query("getWarningTerms", request),
  },
  disconnectDevice: {
    requires: "person",
    handle: (request, { execute }) => execute("disconnectDevice", request),
  },
  dismissWarning: {
    requires: "person",
    handle: (request, { execute }) => execute("dismissWarning", request),
  },
};
