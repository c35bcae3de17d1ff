import {
  create,
  ScalarType,
  type DescField,
  type DescMessage,
  type DescOneof,
  type Message,
  type MessageShape,
} from "@bufbuild/protobuf";
import { compile, HoldfastError, must } from "@holdfast/base";

/**
 * The plain-data form of a protobuf message. It has no `$typeName`, and 64-bit integers are numbers. An enum keeps its
 * type, and a oneof keeps its `{ case, value }` form.
 */
export type PlainOf<T> = T extends bigint
  ? number
  : T extends number
    ? T
    : T extends Uint8Array
      ? Uint8Array
      : T extends readonly (infer I)[]
        ? readonly PlainOf<I>[]
        : T extends object
          ? { readonly [K in keyof T as K extends "$typeName" | "$unknown" ? never : K]: PlainOf<T[K]> }
          : T;

interface OneofCase {
  readonly case: string | undefined;
  readonly value?: unknown;
}

/**
 * Converts a oneof of messages to a discriminated union. Each member has the fields of one case, and the case's name in
 * `kind`.
 */
export type CasesOf<O extends OneofCase> = O extends { readonly case: infer C extends string; readonly value: infer V }
  ? { readonly kind: C } & PlainOf<V>
  : never;

type Fields = Record<string, unknown>;

/** Converts the value of one field or oneof in both directions. */
interface Conversion {
  readonly toPlain: (value: never) => unknown;
  readonly toMessage: (value: never) => unknown;
}

interface Member {
  readonly name: string;
  /** Undefined if the value is the same in both forms. */
  readonly conversion: Conversion | undefined;
}

/**
 * Converts a message to plain data. Map fields are not supported. Throws `invalidArgument` if a 64-bit integer is above
 * 2^53 - 1, or is negative in a field whose type is not `sint64`.
 */
export function plainOf<D extends DescMessage>(schema: D, message: MessageShape<D>): PlainOf<MessageShape<D>> {
  const source: Fields = message;
  const plain: Fields = {};
  for (const { name, conversion } of membersOf(schema)) {
    const value = source[name];
    if (value !== undefined) plain[name] = conversion === undefined ? value : conversion.toPlain(value as never);
  }
  return plain as PlainOf<MessageShape<D>>;
}

/**
 * Converts plain data to a message, several times faster than `create`. Missing fields get their defaults, and values
 * that are already messages or bigints are accepted.
 */
export function messageOf<D extends DescMessage>(schema: D, plain: object): MessageShape<D> {
  return compiledOf(schema).toMessage(plain) as MessageShape<D>;
}

/** Converts the selected case of a message's only oneof to plain data. Errors: see `plainOf`. */
export function caseToPlain<O extends OneofCase>(schema: DescMessage, { case: kind, value }: O): CasesOf<O> {
  return compiledOf(caseSchema(schema, kind)).toCase(value, kind) as CasesOf<O>;
}

/** The inverse of `caseToPlain`. */
export function caseToMessage<O extends OneofCase>(schema: DescMessage, plain: CasesOf<O>): O {
  const { kind } = plain as { readonly kind: string };
  return { case: kind, value: messageOf(caseSchema(schema, kind), plain) } as unknown as O;
}

interface Compiled {
  readonly toCase: (message: unknown, kind: string | undefined) => unknown;
  readonly toMessage: (plain: object) => Message;
}

const compiledBySchema = new WeakMap<DescMessage, Compiled>();

/**
 * Generates and caches conversion functions for one message type. The web app's content security policy forbids
 * generated code, so the web app can use only `plainOf`.
 */
function compiledOf(schema: DescMessage): Compiled {
  const known = compiledBySchema.get(schema);
  if (known !== undefined) return known;
  const blank: Fields = create(schema);
  const members = Object.fromEntries(membersOf(schema).map(({ name, conversion }) => [name, conversion]));
  const bodyOf = (direction: keyof Conversion, firstField: string): string => {
    const always = [firstField];
    const optional: string[] = [];
    for (const member of schema.members) {
      const name = member.localName;
      const value = members[name] === undefined ? `from.${name}` : `members.${name}.${direction}(from.${name})`;
      if (!(name in blank)) optional.push(`if (from.${name} !== undefined) to.${name} = ${value};`);
      else if (direction === "toPlain") always.push(`${name}: ${value}`);
      else always.push(`${name}: from.${name} === undefined ? ${defaultSourceOf(member)} : ${value}`);
    }
    return `const to = { ${always.join(", ")} }; ${optional.join(" ")} return to;`;
  };
  const source = `{
    toCase(from, kind) { ${bodyOf("toPlain", "kind")} },
    toMessage(from) { ${bodyOf("toMessage", "$typeName: blank.$typeName")} },
  }`;
  const compiled = compile(source, { blank, members }) as Compiled;
  compiledBySchema.set(schema, compiled);
  return compiled;
}

function defaultSourceOf(member: DescField | DescOneof): string {
  if (member.kind === "oneof") return "{ case: undefined }";
  return member.fieldKind === "list" ? "[]" : member.fieldKind === "map" ? "{}" : `blank.${member.localName}`;
}

const membersBySchema = new WeakMap<DescMessage, readonly Member[]>();

/** Returns the fields and oneofs of a message type with their conversions, which are derived once and cached. */
function membersOf(schema: DescMessage): readonly Member[] {
  const known = membersBySchema.get(schema);
  if (known !== undefined) return known;
  const members = schema.members.map((member) => ({
    name: member.localName,
    conversion: member.kind === "oneof" ? oneofConversion(member) : fieldConversion(member),
  }));
  membersBySchema.set(schema, members);
  return members;
}

const casesBySchema = new WeakMap<DescMessage, ReadonlyMap<string, DescMessage>>();

function caseSchema(schema: DescMessage, name: string | undefined): DescMessage {
  let cases = casesBySchema.get(schema);
  if (cases === undefined) {
    const fields = schema.oneofs.flatMap((oneof) => oneof.fields);
    cases = new Map(fields.map((field) => [field.localName, must(field.message, "a case is a message")]));
    casesBySchema.set(schema, cases);
  }
  return must(cases.get(name ?? ""), "the name is that of a case");
}

function oneofConversion(oneof: DescOneof): Conversion {
  const members = new Map(oneof.fields.map((field) => [field.localName, fieldConversion(field)]));
  const convert =
    (direction: keyof Conversion) =>
    (chosen: OneofCase): OneofCase => {
      const conversion = members.get(chosen.case ?? "");
      return conversion === undefined
        ? chosen
        : { case: chosen.case, value: conversion[direction](chosen.value as never) };
    };
  return { toPlain: convert("toPlain"), toMessage: convert("toMessage") };
}

function fieldConversion(field: DescField): Conversion | undefined {
  const { message } = field;
  const single = message === undefined ? integerConversion(field) : messageConversion(message);
  if (single === undefined || field.fieldKind !== "list") return single;
  return {
    toPlain: (items: readonly never[]) => items.map((item) => single.toPlain(item)),
    toMessage: (items: readonly never[]) => items.map((item) => single.toMessage(item)),
  };
}

function messageConversion(schema: DescMessage): Conversion {
  return {
    toPlain: (message: Message) => plainOf(schema, message),
    toMessage: (plain: Partial<Message>) => (plain.$typeName === schema.typeName ? plain : messageOf(schema, plain)),
  };
}

/** The scalar types that protobuf-es represents as bigints. */
const wideScalars = new Set([
  ScalarType.INT64,
  ScalarType.UINT64,
  ScalarType.FIXED64,
  ScalarType.SFIXED64,
  ScalarType.SINT64,
]);

function integerConversion({ scalar, name }: DescField): Conversion | undefined {
  if (scalar === undefined || !wideScalars.has(scalar)) return undefined;
  return {
    toPlain: (wide: bigint) => {
      const plain = Number(wide);
      if (Number.isSafeInteger(plain) && (plain >= 0 || scalar === ScalarType.SINT64)) return plain;
      throw new HoldfastError("invalidArgument", `The field ${name} is out of range. Nothing was changed.`);
    },
    toMessage: (plain: number) => BigInt(plain),
  };
}
