/** Adds the organisation's name and logo to e-mails. */
import { escapeHtml } from "@holdfast/base";
import type { Branding, Message } from "./messages.ts";

/** The Content-ID by which the HTML part refers to the embedded logo. */
export const logoContentId = "logo@holdfast";

const logoHeightPx = 40;
/** The positions of the width and the height in a PNG file. */
const pngOffsets = { width: 16, height: 20 } as const;

/**
 * Returns an e-mail with the organisation's name in its subject and below its text, and with an HTML part that shows the
 * logo. Only URLs of the web app, which is at `pageUrl`, become links. An SMS is returned unchanged, and so is an e-mail
 * if neither a name nor a logo is set.
 */
export function withBranding(message: Message, branding: Branding, pageUrl: string): Message {
  const { name, logoPng } = branding;
  if (message.channel !== "email" || (name === "" && logoPng.length === 0)) return message;
  const paragraphs = message.text.trim().split("\n\n");
  const body = paragraphs.map((paragraph) => `<p>${paragraphHtml(paragraph, pageUrl)}</p>`);
  const style =
    "font-family:system-ui,sans-serif;font-size:15px;line-height:1.5;max-width:600px;overflow-wrap:anywhere";
  const html = ['<!doctype html><html><head><meta charset="utf-8"></head>', `<body style="${style}">`];
  return {
    ...message,
    ...(name !== "" && {
      subject: `[${name}] ${message.subject}`,
      text: `${message.text.trimEnd()}\n\n-- \n${name}\n`,
    }),
    branded: { ...branding, html: [...html, headerHtml(branding), ...body, "</body></html>\n"].join("\n") },
  };
}

function headerHtml({ name, logoPng }: Branding): string {
  const title = name === "" ? "" : `<p style="font-size:17px"><b>${escapeHtml(name)}</b></p>`;
  if (logoPng.length < pngOffsets.height + 4) return title;
  const png = new DataView(logoPng.buffer, logoPng.byteOffset);
  const [width, height] = [png.getUint32(pngOffsets.width), png.getUint32(pngOffsets.height)];
  // Outlook ignores sizes in styles, so both sizes are attributes. A very wide logo is shown lower.
  const scale = Math.min(logoHeightPx / height, (6 * logoHeightPx) / width);
  const size = `width="${Math.round(width * scale)}" height="${Math.round(height * scale)}"`;
  return `<p><img src="cid:${logoContentId}" alt="" ${size} style="border-radius:6px"></p>${title}`;
}

function paragraphHtml(paragraph: string, pageUrl: string): string {
  const wordHtml = (word: string): string => {
    if (word === "\n") return "<br>";
    const escaped = escapeHtml(word);
    return word.startsWith(`${pageUrl}/`) ? `<a href="${escaped}">${escaped}</a>` : escaped;
  };
  return paragraph.split(/(\s)/).map(wordHtml).join("");
}
