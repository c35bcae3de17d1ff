/** The frame's script for editing Word files. No other module of the web app uses the editor library (ADR 144). */
import type { Editor } from "@docx-editor.dev/core";
import editorStyles from "@docx-editor.dev/core/styles/editor.css?raw";
import { de, es } from "@docx-editor.dev/i18n";
import { DocxEditor } from "@docx-editor.dev/react";
import type { ReactNode } from "react";
import { createRoot } from "react-dom/client";
import { delay } from "../../../../../lib/time.ts";
import type { Theme } from "../../../../../ui/theme.ts";
import { findEditWarnings } from "./edit-warnings.ts";
import { addStyles, onStart, type Page } from "./page-connection.ts";

/** The content is sent this long after a change. A large document waits longer, so that typing stays smooth. */
const contentDelayMs = 500;
const bytesPerMsMax = 5000;
const translations = new Map(Object.entries({ de, es }));
const { Menu, ContextMenu } = DocxEditor;

addStyles(editorStyles);

onStart(
  async (page, container) => {
    const file = await page.read(0, page.sizeBytes);
    const editor = await new Promise<Editor>((resolve, reject) =>
      createRoot(container, { onUncaughtError: reject }).render(editorOf(page, file.slice(0), resolve)),
    );
    // This also waits for the document to open, and throws if it cannot be opened.
    const warnings = findEditWarnings(file, await editor.save());
    sendChanges(editor, page);
    addEventListener("focus", () => document.activeElement === document.body && editor.focus());
    // Tab types a character, so keyboard users need another key to leave the text.
    const leave = (event: KeyboardEvent) => {
      if (event.key !== "F6") return;
      event.preventDefault();
      page.send({ kind: "key", key: event.key });
    };
    addEventListener("keydown", leave, { capture: true });
    page.send({ kind: "editable", warnings });
    return {};
  },
  () => "unknown",
);

/** Leaves out the commands that need the library's commercial package, or that the sandbox does not allow. */
function editorOf(page: Page, file: ArrayBuffer, onReady: (editor: Editor) => void): ReactNode {
  const menu = (
    <>
      <Menu.File preset={false}>
        <Menu.Save />
        <Menu.PageSetup />
      </Menu.File>
      <Menu.Format />
      <Menu.Insert />
    </>
  );
  const hiddenRows = [
    <ContextMenu.Paste key="paste" hidden />,
    <ContextMenu.PasteWithoutFormatting key="plain" hidden />,
  ];
  return (
    <DocxEditor
      document={new Uint8Array(file)}
      title=""
      locale={page.locale}
      i18n={translations.get(page.locale.slice(0, 2)) ?? {}}
      colorMode={document.documentElement.dataset["theme"] as Theme}
      rulers={innerWidth >= 900}
      menu={{ preset: false, children: menu }}
      contextMenu={{ children: hiddenRows }}
      openFailure={false}
      onReady={onReady}
      onSave={() => page.send({ kind: "save" })}
      // By default, Ctrl+O would replace the document with a local file.
      onOpen={() => undefined}
    />
  );
}

/** Reports each of the user's changes immediately, and sends the document's content shortly afterwards. */
function sendChanges(editor: Editor, page: Page): void {
  let { sizeBytes } = page;
  let [changeCount, sentCount] = [0, 0];
  const sendContent = async () => {
    while (sentCount < changeCount) {
      await delay(contentDelayMs + sizeBytes / bytesPerMsMax);
      const savedCount = changeCount;
      const bytes = await editor.save().catch(() => page.send({ kind: "unsavable" }));
      sentCount = savedCount;
      if (bytes === undefined) continue;
      sizeBytes = bytes.byteLength;
      page.send({ kind: "content", bytes, isStale: sentCount < changeCount });
    }
  };
  editor.on("change", ({ source }) => {
    if (source !== undefined) return;
    page.send({ kind: "changed" });
    if (changeCount++ === sentCount) void sendContent();
  });
}
