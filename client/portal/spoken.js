// SPDX-License-Identifier: Apache-2.0
/* Makes a build speak one language: "words", "words/families" and "words/staff" are its catalogues, and "calendar" what
 * Node's ICU knows about it and a browser may not. src/words/calendar.d.ts says what each name is. */
import { fileURLToPath } from "node:url";

const LETTERS = "абвгдежзийклмнопрстуфхцчшщъыьэюяёәғқңөұүһі";

const part = (language, options, type, date) =>
  new Intl.DateTimeFormat(language, { ...options, timeZone: "UTC" }).formatToParts(date).find((p) => p.type === type).value;

function calendar(language) {
  const days = Array.from({ length: 7 }, (_, i) => new Date(Date.UTC(2026, 5, 1 + i))); // a Monday first
  const months = Array.from({ length: 12 }, (_, i) => new Date(Date.UTC(2026, i, 1)));
  const alone = (date) => {
    const month = part(language, { month: "long" }, "month", date);
    return language === "en" ? month : month.toLowerCase();
  };
  return {
    language,
    weekdays: days.map((day) => part(language, { weekday: "long" }, "weekday", day)),
    weekdaysShort: days.map((day) => part(language, { weekday: "short" }, "weekday", day)),
    months: months.map((month) => part(language, { month: "long", day: "numeric" }, "month", month)),
    monthsAlone: months.map(alone),
    separator: new Intl.NumberFormat(language).formatToParts(12345).find((p) => p.type === "group").value,
    alphabet: [...LETTERS].sort(new Intl.Collator("kk").compare).join(""),
  };
}

/** An esbuild plugin. */
export const spoken = (language) => ({
  name: "spoken",
  setup(build) {
    const words = (folder) => fileURLToPath(new URL(`../common/i18n${folder}/${language}.json`, import.meta.url));
    build.onResolve({ filter: /^words(\/\w+)?$/ }, ({ path }) => ({ path: words(path.slice("words".length)) }));
    build.onResolve({ filter: /^calendar$/ }, () => ({ path: language, namespace: "calendar" }));
    build.onLoad({ filter: /.*/, namespace: "calendar" }, () => ({
      contents: JSON.stringify(calendar(language)),
      loader: "json",
    }));
  },
});
