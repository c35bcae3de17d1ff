import { translatePhrase } from "@holdfast/i18n";
import type { LifecycleService } from "@holdfast/proto/drive/v1/lifecycle";
import type { LifecycleRule } from "@holdfast/proto/model/v1/lifecycle";
import type { Handlers } from "../call.ts";
import { sentencesOf } from "./lifecycle-sentences.ts";

/** Shows and changes lifecycle rules. Rules delete files permanently, so changing them requires that permission. */
export const lifecycleHandlers: Handlers<typeof LifecycleService> = {
  getLifecycle: {
    requires: "read",
    async handle({ entryId }, { query, language }) {
      const { lifecycles, expiresAtMs } = await query("getLifecycle", { entryId });
      const describe = (rule: LifecycleRule) =>
        sentencesOf(rule)
          .map((one) => translatePhrase(one, language))
          .join(" ");
      return { lifecycles: lifecycles.map((one) => ({ ...one, descriptions: one.rules.map(describe) })), expiresAtMs };
    },
  },
  setLifecycle: {
    requires: "purge",
    handle: ({ entryId, configuration }, { execute }) => execute("setLifecycle", { entryId, configuration }),
  },
};
