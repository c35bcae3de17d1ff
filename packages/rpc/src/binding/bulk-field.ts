import { create, isFieldSet, type DescField, type DescMessage, type Message } from "@bufbuild/protobuf";
import { must, plainBytes } from "@holdfast/base";

/** Smaller data is copied, which is cheaper than a second write. */
export const bulkBytesMin = 4096;
const wireTypeLengthDelimited = 2;

const bulkFields = new WeakMap<DescMessage, { readonly field: DescField | undefined }>();

/**
 * Encodes a message that has only one large `bytes` field without copying the data: returns the field's header and the
 * data as two pieces. Undefined for all other messages.
 */
export function encodeBulk(schema: DescMessage, message: Message): readonly [Uint8Array, Uint8Array] | undefined {
  const field = bulkFieldOf(schema);
  if (field === undefined || message.$unknown !== undefined || !isFieldSet(message, field)) return undefined;
  const data = valueOf(message, field);
  if (data.length < bulkBytesMin) return undefined;
  return [headOfField(field, data.length), data];
}

/** What comes before the content of a field of bytes or of a message: its tag and length. */
export function headOfField({ number }: DescField, lengthBytes: number): Uint8Array {
  const head: number[] = [];
  pushVarint(head, number * 8 + wireTypeLengthDelimited);
  pushVarint(head, lengthBytes);
  return new Uint8Array(head);
}

/** The message that `encodeBulk` took this data from. It shares the data. */
export function bulkMessageOf(schema: DescMessage, data: Uint8Array): Message {
  const { oneof, localName } = must(bulkFieldOf(schema), "only bulk messages come in two pieces");
  const message = create(schema);
  const value = plainBytes(data);
  Reflect.set(message, oneof?.localName ?? localName, oneof === undefined ? value : { case: localName, value });
  return message;
}

/** Returns the only `bytes` field of a message that never has two fields set at once. */
function bulkFieldOf(schema: DescMessage): DescField | undefined {
  const known = bulkFields.get(schema);
  if (known !== undefined) return known.field;
  const isOneAtATime =
    schema.fields.length === 1 ||
    (schema.oneofs.length === 1 && schema.fields.every((field) => field.oneof !== undefined));
  const bytesFields = schema.fields.filter((field) => field.fieldKind === "scalar" && field.scalar === scalarTypeBytes);
  const field = isOneAtATime && bytesFields.length === 1 ? bytesFields[0] : undefined;
  bulkFields.set(schema, { field });
  return field;
}

/** `ScalarType.BYTES`, which is not exported as a value. */
const scalarTypeBytes = 12;

function valueOf(message: Message, field: DescField): Uint8Array {
  const holder: unknown = Reflect.get(message, field.oneof?.localName ?? field.localName);
  const value: unknown =
    field.oneof === undefined ? holder : Reflect.get(must(holder, "a set oneof has a value") as object, "value");
  // The field's type was checked.
  return value as Uint8Array;
}

function pushVarint(target: number[], value: number): void {
  let rest = value;
  while (rest > 127) {
    target.push((rest & 127) | 128);
    rest >>>= 7;
  }
  target.push(rest);
}
