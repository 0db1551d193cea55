// SPDX-License-Identifier: Apache-2.0
/* Makes a build speak one language: "words", "words/families" and "words/staff" are its catalogues, and "calendar" what
 * Node's ICU knows about it and a browser may not. src/words/calendar.d.ts says what each name is. "titles" and
 * "causes" are described in src/words/titles.d.ts and causes.d.ts. */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const LETTERS = "абвгдежзийклмнопрстуфхцчшщъыьэюяёәғқңөұүһі";

/** Returns a function that calls COMPUTE once for each list of strings. Pages are bundled separately, from much the same modules. */
function memoize(compute) {
  const results = new Map();
  return (...parameters) => {
    const key = parameters.join("\n");
    if (!results.has(key)) results.set(key, compute(...parameters));
    return results.get(key);
  };
}

const readCatalogue = memoize((file) => JSON.parse(readFileSync(file, "utf8")));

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

/** Takes the titles of notifications out of the catalogue in FILE, so that a page does not load their whole texts. */
function titles(file) {
  const { message } = readCatalogue(file);
  const names = Object.keys(message).filter((name) => name.endsWith("_title"));
  return Object.fromEntries(names.map((name) => [name.replace(/_title$/, ""), message[name]]));
}

/** Groups of the heaviest pages. No code may enumerate their keys. */
const TREE_SHAKEN = ["about", "apply", "button", "check", "choice", "closure", "date", "decided", "deleting", "demand", "filtering", "form", "frame", "home", "how",
  "network", "objecting", "order", "privacy", "persistence", "places", "position", "receipt", "referral", "refused", "staff", "standing", "state", "table",
  "task", "teaching", "town", "town_search", "turn", "twins", "views", "wait", "when", "wishes",
  "giving_up", "parted"];

const fileOf = (folder, language) => fileURLToPath(new URL(`../common/i18n${folder}/${language}.json`, import.meta.url));

/** Returns the statement that binds a group to NAME in SOURCE. A tree-shaken group becomes an enum, whose members esbuild
 * inlines, so each sentence goes into the chunk of the code that uses it. That does not help a file that computes a key.
 * Any other group is a module of its own, which esbuild puts into one chunk. */
function bindGroup(source, language, folder, group, name) {
  if (!TREE_SHAKEN.includes(group) || source.includes(`${name}[`)) return `import ${name} from "group:${folder}#${group}";`;
  const members = Object.entries(readCatalogue(fileOf(folder, language))[group]).map(([key, text]) => `"${key}" = ${JSON.stringify(text)}`);
  return `const enum ${name} { ${members.join(", ")} }`;
}

const importGroups = (source, language) =>
  source.replace(/^import \{([^}]+)\} from "words((?:\/\w+)?)";/gm, (_, names, folder) =>
    [...names.matchAll(/(\w+)(?: as (\w+))?/g)].map(([, group, name = group]) => bindGroup(source, language, folder, group, name)).join(" "),
  );

/** Lets esbuild omit from a browser's script what a page shows only when the build renders it. */
const forPlatform = (source, platform) => (platform === "node" ? source : source.replaceAll('typeof document === "undefined"', "false"));

/** Compiles JSX into calls of createElement(), which are shorter than those of the automatic runtime. */
const CLASSIC_JSX = '/* @jsxRuntime classic @jsx jsxElement @jsxFrag jsxFragment */ import { createElement as jsxElement, Fragment as jsxFragment } from "preact";';

const readSource = memoize((path, platform, language) =>
  (path.endsWith("x") ? CLASSIC_JSX : "") + importGroups(forPlatform(readFileSync(path, "utf8"), platform), language));
const calendarText = memoize((language) => JSON.stringify(calendar(language)));

/** An esbuild plugin. */
export const spoken = (language) => ({
  name: "spoken",
  setup(build) {
    const words = (folder) => fileOf(folder, language);
    build.onLoad({ filter: /\.tsx?$/ }, ({ path }) => ({
      contents: readSource(path, build.initialOptions.platform, language),
      loader: path.endsWith("x") ? "tsx" : "ts",
    }));
    build.onResolve({ filter: /^group:/ }, ({ path }) => ({ path: path.slice("group:".length), namespace: "group" }));
    build.onLoad({ filter: /.*/, namespace: "group" }, ({ path }) => {
      const [folder, name] = path.split("#");
      return { contents: JSON.stringify(readCatalogue(words(folder))[name]), loader: "json" };
    });
    // With a copy for each importer, a name goes into the chunk that uses it.
    build.onResolve({ filter: /^calendar$/ }, ({ importer }) => ({ path: `${importer}#`, namespace: "calendar" }));
    build.onLoad({ filter: /.*/, namespace: "calendar" }, () => ({
      contents: calendarText(language),
      loader: "json",
    }));
    build.onResolve({ filter: /^titles$/ }, () => ({ path: words(""), namespace: "titles" }));
    build.onLoad({ filter: /.*/, namespace: "titles" }, ({ path }) => ({
      contents: JSON.stringify(titles(path)),
      loader: "json",
    }));
    build.onResolve({ filter: /^causes$/ }, () => ({ path: language, namespace: "causes" }));
    build.onLoad({ filter: /.*/, namespace: "causes" }, () => {
      const [{ cause }, { moved }] = ["", "/families"].map((folder) => readCatalogue(words(folder)));
      return { contents: `export default ${JSON.stringify({ ...cause, ...moved })};`, loader: "js" };
    });
  },
});
