/**
 * Sixty queries, as people type them from memory, for the documents of `corpus.ts`. They were written before the
 * search was changed for them. Do not edit a query to make it pass.
 */

export interface Query {
  /** The main way in which the query differs from the document's name and text. */
  readonly kind: string;
  readonly text: string;
  /**
   * Matches the path of the wanted document. It matches several paths only if the document exists in several formats
   * or revisions.
   */
  readonly wanted: RegExp;
}

const byKind: Readonly<Record<string, readonly (readonly [string, RegExp])[]>> = {
  exact: [
    ["social contract", /\/social-contract[.\d]*\.txt$/],
    ['"we will not hide problems"', /\/social-contract[.\d]*\.txt$/],
    ["upgrading checklist", /\/upgrading-checklist\.(txt|html)$/],
    ["filesystem hierarchy standard", /\/fhs-3\.0\.(pdf|txt|html)$/],
    ["project leader election quorum", /\/constitution[.\d]*\.txt$/],
    ["how to unpack a source package", /\/source-unpack\.txt$/],
    ["Sündenregister", /\/l2tabu\.pdf$/],
    ["Arbeitszeitnachweis Mustermann", /\/milog-example\.pdf$/],
    ["Peter Pan Krokodil", /\/Anhang-C\/result\/brief\w+\.pdf$/],
    ["Duisburg Wirtschaftsinformatik", /\/udesoftec-doc\.pdf$/],
    ["división de palabras con guiones", /\/division\.pdf$/],
    ["patrones de busqueda", /\/aptitude\/html\/es\/ch02s04\.html$/],
    ["refcard de", /\/refcard-de-a4\.pdf$/],
    ["Bernstein term calendar", /\/termcal-de-doc\.pdf$/],
  ],
  prefix: [
    ["debian constit", /\/constitution[.\d]*\.txt$/],
    ["shared libraries sonam", /\/ch-sharedlibs\.html$/],
    ["developer duties vacat", /\/developer-duties\.html$/],
    ["Mindestlohn", /\/milog(-example|-formular)?\.pdf$/],
    ["Monarchie Spaßman", /\/scrlayer-notecolumn-example\.pdf$/],
    ["Klausuren Abitur", /\/schulmathematik\.pdf$/],
    ["personalizar teclas rap", /\/ch02s05s02\.html$/],
    ["latex comandos obsol", /\/l2tabues\.pdf$/],
    ["Debian Kompatib", /\/compatibility\.de\.html$/],
  ],
  inflection: [
    ["social contracts", /\/social-contract[.\d]*\.txt$/],
    ["declare relationship between package", /\/ch-relationships\.html$/],
    ["mailing list advertisement policies", /\/mailing-lists\.txt$/],
    ["unpacking tarballs without dpkg", /\/source-unpack\.txt$/],
    ["reported bugs pseudo headers", /\/bug-reporting\.txt$/],
    ["juristische Hausarbeit Universitäten Vorgabe", /\/hausarbeit-jura\.pdf$/],
    ["hochwertige Tabelle", /\/booktabs-de\.pdf$/],
    ["Arbeitsblatt Physik", /\/schulmathematik\.pdf$/],
    ["Satzungen Verein Präambel", /\/scrjuraexample\.pdf$/],
    ["paquete obsoleto latex guías", /\/l2tabues\.pdf$/],
    ["llave gpg confianza", /\/ch02s02s05\.html$/],
    ["técnica avanzada bibliotecas", /\/advanced\.es\.html$/],
  ],
  path: [
    ["etdipa logo", /\/etdipa\/Images\/ET_logo\.jpg$/],
    ["sommer logo", /\/templates-sommer\/Logo\.jpg$/],
    ["koma musterlogo", /\/musterlogo\.pdf$/],
    ["texlive tray menu", /\/tray-menu\.png$/],
    ["faq kernel", /\/FAQ\/de\/kernel\.de\.html$/],
    ["europecv beispiele minimal", /\/Beispiele\/minimal\.pdf$/],
    ["koma Satzung Präambel", /\/scrjuraexample\.pdf$/],
    ["spanish lshort", /\/lshort-spanish\/lshort-a4\.pdf$/],
  ],
  "part of a name or compound": [
    ["captain hook", /\/CaptainHook-1\.pdf$/],
    ["ars classica", /\/ArsClassica-de\.pdf$/],
    ["biblatex handbuch", /\/biblatex-de-Benutzerhandbuch\.pdf$/],
    ["Zeitnachweis", /\/milog(-example|-formular)?\.pdf$/],
    ["Versammlung vermisst", /\/Kapitel-4\/result\/letter-\d+\.pdf$/],
    ["Krokodil *vergiftung", /\/Anhang-C\/result\/brief\w+\.pdf$/],
  ],
  umlaut: [
    ["Diplomand Erklärung", /\/diplomand_erklaerung\.pdf$/],
    ["Kapitaen Hook Nimmerland", /\/Anhang-C\/result\/brief\w+\.pdf$/],
    ["Roemer Manderla Tabellen", /\/booktabs-de\.pdf$/],
    ["Joerg Knappen Kurzbeschreibung", /\/l2kurz\.pdf$/],
  ],
  number: [
    ["012345678", /\/Kapitel-4\/result\/letter-\d+\.pdf$/],
    ["Mitglied 47 11", /\/Kapitel-4\/result\/letter-\d+\.pdf$/],
    ["Personalnummer 0815", /\/milog(-example)?\.pdf$/],
  ],
  typo: [
    ["captian hook", /\/CaptainHook-1\.pdf$/],
    ["constitucion.txt", /\/constitution\.txt$/],
    ["schulmatematik", /\/schulmathematik\.pdf$/],
    ["clasica", /\/ArsClassica-de\.pdf$/],
  ],
};

export const queries: readonly Query[] = Object.entries(byKind).flatMap(([kind, rows]) =>
  rows.map(([text, wanted]) => ({ kind, text, wanted })),
);
