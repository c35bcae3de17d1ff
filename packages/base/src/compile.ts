/**
 * Evaluates a JavaScript expression that sees the keys of `bindings` as variables. It is for codecs that are derived
 * from a declaration: V8 makes property access fast only where one place in the code meets few shapes of objects.
 *
 * The expression must consist of our own declarations, never of anything that was received or stored.
 */
export function compile(expression: string, bindings: Readonly<Record<string, unknown>>): unknown {
  // oxlint-disable-next-line no-implied-eval -- see above
  const make = new Function(...Object.keys(bindings), `"use strict"; return ${expression};`);
  return Reflect.apply(make, undefined, Object.values(bindings));
}
