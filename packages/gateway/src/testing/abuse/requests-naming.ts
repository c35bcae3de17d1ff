import { ScalarType, type DescField, type DescMessage, type JsonObject, type JsonValue } from "@bufbuild/protobuf";

/** Values for the fields of requests, by the fields' names. */
export type FieldValues = readonly (readonly [names: RegExp, values: readonly string[]])[];

const depthMax = 4;

/**
 * Generates requests that refer to another user's data. The requests are derived from the message's schema, so new
 * methods and fields are covered automatically. Each value in `theirs` is first tried alone, with values from `own` in
 * the other fields. Finally, all values in `theirs` are tried together.
 */
export function requestsNaming(input: DescMessage, theirs: FieldValues, own: FieldValues): readonly JsonObject[] {
  const fields = fieldsWithin(input);
  const names = [...new Set(fields.map(({ name }) => name))];
  const choices: ((name: string) => string | undefined)[] = [(name) => valuesOf(own, name)[0]];
  for (const named of names)
    for (const value of valuesOf(theirs, named))
      choices.push((name) => (name === named ? value : valuesOf(own, name)[0]));
  const mostValues = Math.max(1, ...names.map((name) => valuesOf(theirs, name).length));
  for (let position = 0; position < mostValues; position++)
    choices.push((name) => {
      const values = valuesOf(theirs, name);
      return values[position % values.length] ?? valuesOf(own, name)[0];
    });
  // The variants cover each flag both off and on, and every case of each `oneof`.
  const variantCount = Math.max(2, ...fields.map(({ oneof }) => oneof?.fields.length ?? 0));
  const requests = new Map<string, JsonObject>();
  for (const choose of choices)
    for (let variant = 0; variant < variantCount; variant++) {
      const request = fill(input, choose, variant);
      requests.set(JSON.stringify(request), request);
    }
  return [...requests.values()];
}

/** Whether the message has a field for one of the values. */
export function canName(input: DescMessage, values: FieldValues): boolean {
  return fieldsWithin(input).some(({ name }) => valuesOf(values, name).length > 0);
}

function valuesOf(values: FieldValues, fieldName: string): readonly string[] {
  return values.find(([names]) => names.test(fieldName))?.[1] ?? [];
}

function fieldsWithin(message: DescMessage, depth = 0): readonly DescField[] {
  if (depth > depthMax) return [];
  return message.fields.flatMap((field) => [
    field,
    ...(field.message === undefined ? [] : fieldsWithin(field.message, depth + 1)),
  ]);
}

function fill(
  message: DescMessage,
  choose: (fieldName: string) => string | undefined,
  variant: number,
  depth = 0,
): JsonObject {
  const object: JsonObject = {};
  if (depth > depthMax) return object;
  const single = (field: DescField): JsonValue => {
    if (field.message !== undefined) return fill(field.message, choose, variant, depth + 1);
    if (field.enum !== undefined) return 1;
    const chosen = choose(field.name);
    if (chosen !== undefined) return chosen;
    return field.scalar === undefined ? null : plainValue(field.scalar, variant);
  };
  for (const member of message.members) {
    const field = member.kind === "oneof" ? member.fields[variant % member.fields.length] : member;
    if (field === undefined || field.fieldKind === "map") continue;
    object[field.jsonName] = field.fieldKind === "list" ? [single(field)] : single(field);
  }
  return object;
}

function plainValue(scalar: ScalarType, variant: number): JsonValue {
  if (scalar === ScalarType.STRING) return `new ${variant}`;
  if (scalar === ScalarType.BOOL) return variant % 2 === 1;
  return scalar === ScalarType.BYTES ? "" : 0;
}
