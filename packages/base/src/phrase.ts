/** A message for users that keeps its values apart from its wording, so that it can be translated. */
export interface Phrase {
  /** The English wording, with a `{name}` placeholder for each value. It is also the key in the message catalogue. */
  readonly template: string;
  readonly values: Readonly<Record<string, string | number>>;
}

/** Marks a message for translation. `template` must be a string literal, because a tool extracts it from the source. */
export function phrase(template: string, values: Phrase["values"] = {}): Phrase {
  return { template, values };
}

/** Returns the English text of a message. */
export function englishOf(message: Phrase | string): string {
  if (typeof message === "string") return message;
  return message.template.replaceAll(/\{(\w+)\}/g, (placeholder, name: string) =>
    String(message.values[name] ?? placeholder),
  );
}
