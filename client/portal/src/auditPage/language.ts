// SPDX-License-Identifier: Apache-2.0
/** The current language and its messages. The portal builds each language separately, but this page switches while it
 * runs, so the exports are variables: read them while rendering. The bundler substitutes this module for "calendar". */
import pageEn from "../../../common/i18n/audit_page/en.json";
import pageKk from "../../../common/i18n/audit_page/kk.json";
import pageRu from "../../../common/i18n/audit_page/ru.json";
import commonEn from "../../../common/i18n/en.json";
import commonKk from "../../../common/i18n/kk.json";
import commonRu from "../../../common/i18n/ru.json";
import findingsEn from "../../../common/i18n/findings/en.json";
import findingsKk from "../../../common/i18n/findings/kk.json";
import findingsRu from "../../../common/i18n/findings/ru.json";
import { role as roleEn } from "../../../common/i18n/staff/en.json";
import { role as roleKk } from "../../../common/i18n/staff/kk.json";
import { role as roleRu } from "../../../common/i18n/staff/ru.json";

const CATALOGUES = {
  kk: { ...commonKk, ...findingsKk, ...pageKk, role: roleKk },
  ru: { ...commonRu, ...findingsRu, ...pageRu, role: roleRu },
  en: { ...commonEn, ...findingsEn, ...pageEn, role: roleEn },
};

export type Language = keyof typeof CATALOGUES;
export type Words = typeof CATALOGUES.en;

export let language: Language;
export let words: Words;
/** The separator of thousands. */
export let separator: string;

export function setLanguage(chosen: Language): void {
  language = chosen;
  words = CATALOGUES[chosen];
  separator = chosen === "en" ? "," : "\u00a0";
  document.documentElement.lang = chosen;
  document.title = words.audit_page.title;
}

/** Returns the first of the browser's languages that the page has, or Kazakh. */
export const preferredLanguage = (): Language =>
  navigator.languages.map((tag) => tag.split("-")[0]).find((code): code is Language => code in CATALOGUES) ?? "kk";
