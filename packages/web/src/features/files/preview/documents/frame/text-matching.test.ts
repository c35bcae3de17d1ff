import { expect, test } from "vitest";
import { foldText, matchesIn } from "./text-matching.ts";

test.each([
  ["invoice", "Invoices and an INVOICE", ["Invoice", "INVOICE"]],
  ["office", "The oﬃce", ["oﬃce"]],
  ["f", "oﬀ", ["ﬀ"]],
  ["cafe creme", "Café crème", ["Café crème"]],
  ["Müller", "Muller, Mu\u0308ller and M¨uller", ["Muller", "Mu\u0308ller", "M¨uller"]],
  ["strasse", "Hauptstraße 1", ["straße"]],
  ["harbour cafe", "Line\nthe harbour \ncafe", ["harbour cafe"]],
  ["letterpress", "letter-\npress or letter\u00ad\npress", ["letter-press", "letter\u00adpress"]],
  ["well-known", "well-\nknown, well known", ["well-known", "well known"]],
  ["it's", "It’s", ["It’s"]],
  ["2024-2025", "2024–2025, 2024 — 2025", ["2024–2025", "2024 — 2025"]],
  ["a - 5", "a − 5", ["a − 5"]],
  ['"final"', "«final» or »final«", ["«final»", "»final«"]],
  ["'draft'", "‚draft‘ or ‹draft›", ["‚draft‘", "‹draft›"]],
  ["Hawai'i", "Hawaiʻi, Hawaiʼi", ["Hawaiʻi", "Hawaiʼi"]],
  ["계약서", "계약\n서", ["계약서"]],
  ["日本語", "日本\n語", ["日本語"]],
  ["10 %", "😀 10%", ["10%"]],
  ["heart", "the art, the—art", []],
  ["in to", "into", []],
  ["12", "1 2", []],
  [" ", "a b", []],
])("%j in %j matches %j", (wanted, text, expected) => {
  const shown = text.replaceAll("\n", "");
  const matches = matchesIn(foldText(text), foldText(wanted));
  expect(matches.map(({ start, end }) => shown.slice(start, end))).toEqual(expected);
});
