import { HoldfastError } from "@holdfast/base";
import { t } from "../../../../lib/i18n.ts";

/** Calls `fetch`, and throws `unavailable` if no response arrives. The caller must check the response's status. */
export function fetchFromGateway(url: string, init: RequestInit): Promise<Response> {
  return fetch(url, init).catch((cause: unknown) => {
    throw new HoldfastError("unavailable", t("The server cannot be reached"), { cause });
  });
}
