import { IntlMessageFormat } from "intl-messageformat";
import { createElement, Fragment, type ReactNode } from "react";

/** The language tag for `Intl` formatters and for the `lang` attribute. */
export const locale: string = "en-GB";

/** Translates an ICU message. `message` must be a string literal, because a tool extracts it from the source. */
export function t(message: string, values: Readonly<Record<string, string | number>> = {}): string {
  return String(new IntlMessageFormat(message, locale).format(values));
}

/** Like `t`, for a message whose values are elements, or that has tags such as `<link>the guide</link>`. */
export function tRich(
  message: string,
  values: Readonly<Record<string, ReactNode | ((content: ReactNode) => ReactNode)>>,
): ReactNode {
  const parts = new IntlMessageFormat(message, locale).format<ReactNode>(values);
  return createElement(Fragment, null, ...(Array.isArray(parts) ? (parts as ReactNode[]) : [parts]));
}
