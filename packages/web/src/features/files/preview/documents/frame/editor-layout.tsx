/** Arranges the parts of the editor's library. Its ready-made layout has no Replace, and measures only in inches. */
import type { TextMatch } from "@docx-editor.dev/core/contracts/editor";
import { DocxEditor, useDocumentSearch, useDocxEditor, usePageSetup } from "@docx-editor.dev/react";
import { useEffect, useRef, useState, useSyncExternalStore, type ReactNode, type SyntheticEvent } from "react";
import type { EditorLabels } from "../messages.ts";
import type { Page } from "./page-connection.ts";

const { Menu, Navigation } = DocxEditor;

/** The regions that measure in inches. Source: the `measurementSystem` data of the Unicode CLDR. */
const inchRegions = /-(US|LR)\b/i;
const quarterInchTwips = 360;
const darkScheme = matchMedia("(prefers-color-scheme: dark)");

function onSchemeChange(listener: () => void): () => void {
  darkScheme.addEventListener("change", listener);
  return () => darkScheme.removeEventListener("change", listener);
}

/** Leaves out the commands that need the library's commercial package, or that the sandbox does not allow. */
export function EditorLayout({ page, theme }: { readonly page: Page; readonly theme: string }): ReactNode {
  const isSystemDark = useSyncExternalStore(onSchemeChange, () => darkScheme.matches);
  const isDark = theme === "system" ? isSystemDark : theme === "dark";
  const [isPaneOpen, setPaneOpen] = useState(false);
  const [tab, setTab] = useState<"headings" | "find" | "goto">("headings");
  const openFind = () => {
    setPaneOpen(true);
    setTab("find");
    // Each tab has a field, and only the visible one accepts the focus.
    requestAnimationFrame(() =>
      document.querySelectorAll<HTMLElement>(".docx-nav__search-input").forEach((field) => field.focus()),
    );
  };
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (!event.ctrlKey || event.altKey || event.shiftKey || event.key !== "h") return;
      event.preventDefault();
      openFind();
    };
    addEventListener("keydown", onKey, { capture: true });
    return () => removeEventListener("keydown", onKey, { capture: true });
  }, []);
  // Many people elsewhere use a browser in US English, so the paper must have a size in inches too.
  const widthTwips = usePageSetup().pageSetup?.pageWidthTwips ?? 0;
  const unit = inchRegions.test(page.locale) && widthTwips % quarterInchTwips === 0 ? "inch" : "cm";
  return (
    <div className={`docx-editor editor ${isDark ? "dark" : ""}`}>
      <div className="editor-bars">
        {/* By default, Ctrl+O would replace the document with a local file. */}
        <Menu preset={false} onSave={() => page.send({ kind: "save" })} onOpen={() => undefined}>
          <Menu.File preset={false}>
            <Menu.Save />
            <Menu.PageSetup />
            <Menu.Row shortcut="Ctrl+P" onSelect={() => page.send({ kind: "key", key: "Print" })}>
              {page.labels.print}
            </Menu.Row>
          </Menu.File>
          <Menu.Menu id="edit" label={page.labels.edit} preset={false}>
            <Menu.Row shortcut="Ctrl+H" onSelect={openFind}>
              {page.labels.findAndReplace}
            </Menu.Row>
          </Menu.Menu>
          <Menu.Format />
          <Menu.Insert />
        </Menu>
        <DocxEditor.Toolbar />
      </div>
      <div className="editor-ruler">
        <DocxEditor.HorizontalRuler unit={unit} />
      </div>
      <div className="editor-pages">
        <Navigation open={isPaneOpen} onOpenChange={setPaneOpen} tab={tab} onTabChange={setTab}>
          <Navigation.Header />
          <Navigation.Tabs />
          <Navigation.Headings />
          <Navigation.Find />
          {tab === "find" && <Replace labels={page.labels} />}
          <Navigation.GoTo />
        </Navigation>
        <DocxEditor.Viewport>
          <DocxEditor.HeaderFooterChrome />
          <DocxEditor.NotesChrome />
          <DocxEditor.Content />
          <div className="editor-side-ruler">
            <DocxEditor.VerticalRuler unit={unit} />
          </div>
        </DocxEditor.Viewport>
        <DocxEditor.PageNumber />
        <DocxEditor.Loading overlay />
      </div>
    </div>
  );
}

/** Replaces the matches of the library's search. */
function Replace({ labels }: { readonly labels: EditorLabels }): ReactNode {
  const editor = useDocxEditor();
  const search = useDocumentSearch();
  const { query, matches, activeMatch } = search;
  const [text, setText] = useState("");
  const [isRefused, setRefused] = useState(false);
  const field = useRef<HTMLInputElement>(null);
  const replace = (replaced: readonly TextMatch[]) => {
    if (editor === null) return;
    const historyGroup = editor.beginHistoryGroup();
    // Version 2.35 of the library declares `replaceAllMatches`, but refuses it. Going backwards keeps the offsets valid.
    const results = replaced
      .toReversed()
      .map((match) => editor.exec({ type: "replaceMatch", match, text }, { historyGroup }));
    historyGroup.end();
    setRefused(results.some(({ ok }) => !ok));
  };
  const replaceOne = (event: SyntheticEvent) => {
    event.preventDefault();
    // If no match is selected, this only selects the one that is replaced next.
    if (activeMatch !== null) replace([activeMatch]);
    // The replacement may itself contain matches, which are skipped.
    const left = search.find(query);
    search.goTo((search.activeIndex + left.length - matches.length + 1) % left.length);
    field.current?.focus();
  };
  return (
    <div className="editor-replace">
      <input
        ref={field}
        aria-label={labels.replaceWith}
        placeholder={labels.replaceWith}
        value={text}
        onChange={({ target }) => setText(target.value)}
        onKeyDown={(event) => event.key === "Enter" && replaceOne(event)}
      />
      <button type="button" disabled={matches.length === 0} onClick={replaceOne}>
        {labels.replace}
      </button>
      <button type="button" disabled={matches.length === 0} onClick={() => replace(matches)}>
        {labels.replaceAll}
      </button>
      {isRefused && <p role="alert">{labels.notReplaced}</p>}
    </div>
  );
}
