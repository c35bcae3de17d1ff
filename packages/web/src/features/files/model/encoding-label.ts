import { t } from "../../../lib/i18n.ts";

/** Translates the words before the brackets in an encoding's English name, such as "Greek (DOS 737)". */
export function encodingLabel(englishName: string): string {
  return englishName.replace(/^.+(?= \()/, (words) =>
    t(
      "{key, select, arabic {Arabic} baltic {Baltic} centraleuropean {Central European} chinesesimplified {Chinese, simplified} chinesetraditional {Chinese, traditional} cyrillic {Cyrillic} greek {Greek} hebrew {Hebrew} japanese {Japanese} korean {Korean} nordic {Nordic} portuguese {Portuguese} thai {Thai} turkish {Turkish} vietnamese {Vietnamese} western {Western} other {{words}}}",
      { key: words.toLowerCase().replaceAll(/\W/g, ""), words },
    ),
  );
}
