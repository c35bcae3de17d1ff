import { expect, test } from "vitest";
import { readSlides } from "./powerpoint-97.ts";

const longs = (...values: number[]): number[] => [...new Uint8Array(Uint32Array.from(values).buffer)];
const atom = (type: number, body: number[], head = 0): number[] => [
  ...longs(type * 65_536 + head, body.length),
  ...body,
];
const container = (type: number, ...children: number[][]): number[] => atom(type, children.flat(), 15);
const text = (words: string): number[] => atom(4008, [...Buffer.from(words)]);

test("slides come from the last save, in presentation order", () => {
  const stream: number[] = [];
  const add = (record: number[]): number => stream.push(...record) - record.length;
  const save = (beforeAt: number, firstId: number, ...offsets: number[]): number => {
    const directoryAt = add(atom(6002, longs(offsets.length * 2 ** 20 + firstId, ...offsets)));
    return add(atom(4085, longs(0, 0, beforeAt, directoryAt, 1)));
  };
  const slide = (words: string): number => add(container(1006, container(0xf00d, text(words), text("*"))));
  const listed = (id: number): number[] => atom(1011, longs(id, 0, 0, 256 + id));
  const documentAt = add(container(1000, container(4080, listed(3), text("Title"), listed(2))));
  const firstAt = save(0, 1, documentAt, slide("One\rTwo"), slide("Deleted"));
  const lastAt = save(firstAt, 3, slide("Rewritten"));
  expect(readSlides(Uint8Array.from(stream), Uint8Array.from(longs(0, 0, 0, 0, lastAt)))).toEqual([
    ["Title", "Rewritten"],
    ["One", "Two"],
  ]);
});
