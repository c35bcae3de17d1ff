/**
 * Evaluates a JavaScript expression in which the keys of `bindings` are available as variables. It is used to generate
 * a separate codec for each record type, because V8 optimises a property access only if it sees few object shapes.
 *
 * The expression must be built only from Holdfast's own declarations, never from received or stored data.
 */
export function compile(expression: string, bindings: Readonly<Record<string, unknown>>): unknown {
  // oxlint-disable-next-line no-implied-eval -- see above
  const make = new Function(...Object.keys(bindings), `"use strict"; return ${expression};`);
  return Reflect.apply(make, undefined, Object.values(bindings));
}
