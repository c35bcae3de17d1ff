import { create, isFieldSet, ScalarType, type DescField, type DescMessage, type Message } from "@bufbuild/protobuf";
import { must, plainBytes } from "@holdfast/base";
import { moveHold } from "@holdfast/runtime";

/**
 * Data that is smaller than this is copied into the encoded message, because copying is cheaper than a second write to
 * the socket.
 */
export const bulkBytesMin = 4096;
const wireTypeLengthDelimited = 2;

const bulkFields = new WeakMap<DescMessage, { readonly field: DescField | undefined }>();

/**
 * Encodes a bulk message without copying its data. A bulk message has one large `bytes` field and nothing else. Returns
 * the field's header and the data as two pieces, or undefined if the message is not a bulk message.
 */
export function encodeBulk(schema: DescMessage, message: Message): readonly [Uint8Array, Uint8Array] | undefined {
  const field = bulkFieldOf(schema);
  if (field === undefined || message.$unknown !== undefined || !isFieldSet(message, field)) return undefined;
  const data = valueOf(message, field);
  if (data.length < bulkBytesMin) return undefined;
  return [encodeFieldHeader(field, data.length), data];
}

/** Moves the hold on a received bulk message to its data, so that the receiver can release the data. */
export function moveHoldToData(schema: DescMessage, message: Message, received: Uint8Array): void {
  const field = received.length < bulkBytesMin ? undefined : bulkFieldOf(schema);
  if (field !== undefined && isFieldSet(message, field)) moveHold(received, valueOf(message, field));
}

/** Encodes the header of a length-delimited protobuf field: its tag and its length. */
export function encodeFieldHeader({ number }: DescField, lengthBytes: number): Uint8Array {
  const head: number[] = [];
  pushVarint(head, number * 8 + wireTypeLengthDelimited);
  pushVarint(head, lengthBytes);
  return new Uint8Array(head);
}

/** Rebuilds a bulk message from the data that `encodeBulk` returned. The message shares that memory. */
export function bulkMessageOf(schema: DescMessage, data: Uint8Array): Message {
  const { oneof, localName } = must(bulkFieldOf(schema), "only bulk messages come in two pieces");
  const message = create(schema);
  const value = plainBytes(data);
  Reflect.set(message, oneof?.localName ?? localName, oneof === undefined ? value : { case: localName, value });
  return message;
}

/**
 * Returns the `bytes` field of a message type that can be a bulk message. Such a type has only that field, or only a
 * single `oneof` that contains it.
 */
function bulkFieldOf(schema: DescMessage): DescField | undefined {
  const known = bulkFields.get(schema);
  if (known !== undefined) return known.field;
  const hasOneFieldAtATime =
    schema.fields.length === 1 ||
    (schema.oneofs.length === 1 && schema.fields.every((field) => field.oneof !== undefined));
  const bytesFields = schema.fields.filter(
    (field) => field.fieldKind === "scalar" && field.scalar === ScalarType.BYTES,
  );
  const field = hasOneFieldAtATime && bytesFields.length === 1 ? bytesFields[0] : undefined;
  bulkFields.set(schema, { field });
  return field;
}

function valueOf(message: Message, field: DescField): Uint8Array {
  const holder: unknown = Reflect.get(message, field.oneof?.localName ?? field.localName);
  const value: unknown =
    field.oneof === undefined ? holder : Reflect.get(must(holder, "a set oneof has a value") as object, "value");
  // `bulkFieldOf` has checked that this is a `bytes` field.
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
