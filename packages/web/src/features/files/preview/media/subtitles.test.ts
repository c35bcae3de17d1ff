import { expect, test } from "vitest";
import { subtitlesOf, toWebVtt } from "./subtitles.ts";

const file = (name: string) => ({ kind: "file", name }) as const;

test("subtitle files are matched by the video's name and labelled with their language", () => {
  const own = ["Trip.vtt", "trip.de.SRT", "Trip_eng.sdh.srt", "Trip.mp4.pt-BR.srt"];
  const others = ["Trip.2.mkv", "Trip.2.de.srt", "Triple.srt", "Trip.txt"];
  const found = subtitlesOf(file("Trip.mp4"), [...own, ...others].map(file));
  expect(found.map(({ label, language }) => [label, language])).toEqual([
    ["Subtitles", ""],
    ["German", "de"],
    ["English, sdh", "en"],
    ["Brazilian Portuguese", "pt-BR"],
  ]);
});

test("<br> breaks a line, and does not end the cue", () => {
  expect(toWebVtt("00:01,000 --> 00:02,000\n<br>a<br>b<BR /><br/>\nc<br>\n\n")).toBe(
    "WEBVTT\n\n\n00:00:01.000 --> 00:00:02.000\na\nb\nc\n\n",
  );
});

test("SubRip files with common irregularities are converted to WebVTT", () => {
  const subRip =
    "1\r\n0:00:01,5 --> 00:00:02,000 X1:4\r\n{\\an8}<i>1 < 2</i>\r\n2\r\n00:00:03.000-->00:00:04\r\n1984\r\n";
  expect(toWebVtt(subRip)).toBe(
    "WEBVTT\n\n\n00:00:01.500 --> 00:00:02.000\n<i>1 &lt; 2</i>\n\n00:00:03.000 --> 00:00:04.000\n1984\n",
  );
});

test.each(["<br>", "{\\an8}"])("keeps a cue whole if one of its lines contains only %s", (markup) => {
  expect(toWebVtt(`1\n00:00:01,000 --> 00:00:02,000\nOne\n${markup}\nTwo\n`)).toContain("One\nTwo");
});
