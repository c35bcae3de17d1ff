/** Lays out the HTML part of e-mails in MJML (https://mjml.io), with the organisation's name and logo. */
import { escapeXml } from "@holdfast/base";
import type { Branding, Message } from "./messages.ts";

/** The Content-ID by which the HTML part refers to the embedded logo. */
export const logoContentId = "logo@holdfast";

const logoHeightPx = 40;
/** The positions of the width and the height in a PNG file. */
const pngOffsets = { width: 16, height: 20 } as const;

/** The colours of the web app's light theme. */
const colours = { page: "#f7f7f5", line: "#deded8", text: "#1c1d1f", muted: "#5b5e63", accent: "#1f5fa8" } as const;

/**
 * Returns an e-mail with an HTML part, and with the organisation's name in its subject and below its text. Only its button
 * and URLs of the web app, which is at `pageUrl`, become links. An SMS is returned unchanged.
 */
export function withBranding(message: Message, branding: Branding, pageUrl: string): Message {
  const { name } = branding;
  if (message.channel !== "email") return message;
  const mjml = `<mjml>
    <mj-head>
      <mj-title>${escapeXml(message.subject)}</mj-title>
      <mj-attributes>
        <mj-all font-family="-apple-system, 'Segoe UI', Helvetica, Arial, sans-serif" />
        <mj-text font-size="15px" line-height="23px" color="${colours.text}" padding="8px 28px" />
      </mj-attributes>
    </mj-head>
    <mj-body background-color="${colours.page}" width="560px">
      <mj-section padding="24px 0 8px"><mj-column>${headerMjml(branding)}</mj-column></mj-section>
      <mj-section background-color="#ffffff" border-radius="12px" padding="20px 0">
        <mj-column>${bodyMjml(message, pageUrl)}</mj-column>
      </mj-section>
      <mj-section padding="12px 0"></mj-section>
    </mj-body>
  </mjml>`;
  return {
    ...message,
    ...(name !== "" && {
      subject: `[${name}] ${message.subject}`,
      text: `${message.text.trimEnd()}\n\n-- \n${name}\n`,
    }),
    branded: { ...branding, mjml },
  };
}

function headerMjml({ name, logoPng }: Branding): string {
  const title = `<mj-text font-size="17px"><b>${escapeXml(name || "Holdfast")}</b></mj-text>`;
  if (logoPng.length < pngOffsets.height + 4) return title;
  const png = new DataView(logoPng.buffer, logoPng.byteOffset);
  const [width, height] = [png.getUint32(pngOffsets.width), png.getUint32(pngOffsets.height)];
  // Outlook ignores sizes in styles, so both sizes are attributes. A very wide logo is shown lower.
  const scale = Math.min(logoHeightPx / height, (6 * logoHeightPx) / width);
  const size = `width="${Math.round(width * scale)}" height="${Math.round(height * scale)}"`;
  const logo = `<mj-text><img src="cid:${logoContentId}" alt="" ${size} style="border-radius:6px" /></mj-text>`;
  return name === "" ? logo : logo + title;
}

/**
 * Puts the button in the place of its URL. If the text does not have the URL on a line of its own, the button precedes
 * the last paragraph. The paragraphs after the button are small print.
 */
function bodyMjml({ text, button }: Message, pageUrl: string): string {
  const paragraphs = text
    .trim()
    .split("\n\n")
    .map((paragraph) => paragraph.split("\n"));
  const ownPosition = paragraphs.findIndex((lines) => lines.at(-1) === button?.url);
  const mainCount = button === undefined ? paragraphs.length : ownPosition + 1 || paragraphs.length - 1;
  const blocks = paragraphs.map((lines, position) => {
    const html = paragraphHtml(position === ownPosition ? lines.slice(0, -1) : lines, pageUrl);
    const look = position < mainCount ? "" : ` font-size="13px" line-height="19px" color="${colours.muted}"`;
    return html === "" ? "" : `<mj-text${look}><div style="word-break:break-word">${html}</div></mj-text>`;
  });
  return blocks.toSpliced(mainCount, 0, button === undefined ? "" : buttonMjml(button)).join("");
}

function buttonMjml({ label, url }: NonNullable<Message["button"]>): string {
  const look = `align="left" background-color="${colours.accent}" border-radius="8px" font-size="15px" font-weight="600"`;
  return `<mj-button href="${escapeXml(url)}" ${look} padding="12px 28px">${escapeXml(label)}</mj-button>`;
}

/** If a paragraph ends with a URL on a line of its own, its first line becomes the link instead. */
function paragraphHtml(lines: readonly string[], pageUrl: string): string {
  const isOwnUrl = (word: string): boolean => word.startsWith(`${pageUrl}/`) && !/\s/.test(word);
  const link = (url: string, text: string): string =>
    `<a href="${escapeXml(url)}" style="color:${colours.accent}">${escapeXml(text)}</a>`;
  const lineHtml = (line: string): string => {
    const style = `padding-left:12px;border-left:3px solid ${colours.line}`;
    if (/^>( |$)/.test(line)) return `<div style="${style}">${escapeXml(line.slice(2)) || "&#160;"}</div>`;
    const words = line.split(/(\s)/).map((word) => (isOwnUrl(word) ? link(word, word) : escapeXml(word)));
    return `<div>${words.join("")}</div>`;
  };
  const [first = "", ...rest] = lines;
  const url = rest.at(-1) ?? "";
  if (!isOwnUrl(url)) return lines.map(lineHtml).join("");
  return [`<div>${link(url, first.replace(/:$/, ""))}</div>`, ...rest.slice(0, -1).map(lineHtml)].join("");
}
