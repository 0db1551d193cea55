// SPDX-License-Identifier: Apache-2.0
/** The short name of a kindergarten, which families see: its limit, its comparison, and its derivation from a legal name. */
import { oneLine } from "../words/line";
import { fold } from "../words/names";
import { begin } from "../words/say";

/** KZ_NAME_SIZE_MAX of the rules. */
const NAME_SIZE_MAX = 120;

const LATIN = "aceopxykmthbi";
const LOOK_ALIKE = "асеорхукмтнви";

/** Returns what remains of a text without case, punctuation, Kazakh letters and Latin letters that look like Cyrillic ones. */
export const keyOf = (text: string): string =>
  (fold(text).replace(/\b(no?|nr)\.? ?(?=\d)/g, "").match(/\d+|\p{L}+/gu) ?? [text])
    .map((word) => (/\d/.test(word) ? `${word}.` : word.replace(/[a-z]/g, (letter) => LOOK_ALIKE[LATIN.indexOf(letter)] ?? letter)))
    .join("");

const utf8SizeOf = (code: number): number => (code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4);

/** Returns the number of characters by which NAME is too long. */
export function excessOf(name: string): number {
  let size = 0;
  return [...name].filter((character) => (size += utf8SizeOf(character.codePointAt(0)!)) > NAME_SIZE_MAX).length;
}

/** Shortens TEXT, between words if possible, until it fits together with SUFFIX. */
export function fitted(text: string, suffix = ""): string {
  const words = text.split(" ");
  while (words.length > 1 && excessOf(words.join(" ") + suffix) > 0) words.pop();
  const characters = [...words.join(" ")].slice(0, NAME_SIZE_MAX);
  while (characters.length > 0 && excessOf(characters.join("") + suffix) > 0) characters.pop();
  return characters.join("").replace(/[ ,]+$/, "") + suffix;
}

const LEGAL_FORM =
  /(^|\P{L})(гккп|кгкп|гкп|кгу|кгп|гу|тоо|ип|чу|мкқк|кмқк|мкк|кмм|жшс|llp|государственное|коммунальное|каз[её]нное|предприятие|учреждение|товарищество с ограниченной ответственностью|мемлекеттік|коммуналдық|қазыналық|кәсіпорны|мекемесі|жауапкершілігі шектеулі серіктестігі)(?![\p{L}-])/giu;
const OWNER = /(^|\s)(при |акимат|отдел|управлени|аппарат)|білім бөлім|басқарма|әкімдіг/i;
const GENERIC = /^(ясли|детский|сад|бөбекжай\S*|балабақша\S*|kindergarten|[\s-])+$/i;

/** The legal forms of private owners. In Russian they precede the owner's title, and in Kazakh they follow it. */
const RUSSIAN_FORM = "тоо|ип|ао|чу|оо|оф|ограниченной ответственностью|предприниматель|общество|фонд|компания";
const KAZAKH_FORM = "жшс|жк|ақ|жм|llp|жауапкершілігі|серіктестігі\\p{L}*|жеке кәсіпкер\\p{L}*|акционерлік|компаниясы";
const FORM = `(?:${RUSSIAN_FORM}|${KAZAKH_FORM}|шектеулі)`;
const RUSSIAN_KIND = "(?:сад|ясли|центр)";
const KAZAKH_KIND = "(?:бөбекжай|балабақша|шағын орталы|kindergarten)";
/** The ways to write an owner, whose title is the second group. The first two apply where titles are on both sides of
 * the form, and the kind of institution shows which of them is the kindergarten's. */
const COMPANIES = [
  `(${RUSSIAN_KIND}[^«»]*«[^«»]+»,? ?${FORM} ?)«([^«»]+)»`,
  `()«([^«»]+)»(?= ?${FORM}\\S* ?«[^«»]+» ?${KAZAKH_KIND})`,
  `((?:^|\\P{L})(?:${RUSSIAN_FORM}) ?)«([^«»]+)»`,
  `()«([^«»]+)»(?= ?${FORM}(?!\\p{L}))`,
  `((?:^|\\P{L})${FORM} ?)«([^«»]+)»`,
  "()«((?:тоо|ип|жшс) [^«»]+|[^«»]+ (?:тоо|жшс|жк))»",
].map((source) => new RegExp(source, "iu"));
/** A title without quotation marks, which is one or two capitalised words beside the kind of institution. */
const WORDS = "(?!Жеке|Частн|Бөбекжай|Балабақша)\\p{Lu}\\p{Ll}+(?:[ -]\\p{Lu}\\p{Ll}+)?";
const UNQUOTED = new RegExp(
  `(${WORDS}) (?:жеке )?${KAZAKH_KIND}|${RUSSIAN_KIND} (${WORDS})(?=$|,| №| \\p{Lu}{2})`,
  "u",
);

/** Returns the kindergarten's title in a name that also has the title of a private owner, or else undefined. */
function titleBesideCompany(quoted: string): string | undefined {
  const company = COMPANIES.find((pattern) => pattern.test(quoted));
  if (!company) return undefined;
  const rest = quoted.replace(company, "$1");
  const [, before, after] = UNQUOTED.exec(rest) ?? [];
  return titlesIn(rest)[0] ?? before ?? after;
}

const withGuillemets = (name: string): string =>
  name.replace(/(^|[\s(«\d])["“„](?=[^\s"])/g, "$1«").replace(/["”“]/g, "»");

/** Returns the innermost quoted titles, except for those of state bodies. */
const titlesIn = (quoted: string): string[] =>
  [...quoted.matchAll(/«([^«»]+)»/g)].map(([, text]) => oneLine(text)).filter((text) => text && !OWNER.test(text));

/** Whether NAME is unsuitable for families, because it is too long or names a legal form. */
export const isLegalName = (name: string): boolean =>
  excessOf(name) > 0 || name.search(LEGAL_FORM) >= 0 || titleBesideCompany(withGuillemets(name)) !== undefined;

/** Returns the number and the kindergarten's own title in a name, each "" if it has none. */
export function partsOfName(name: string): { number: string; title: string } {
  const number = /(?:№|\bNo?\.?) ?(\d+(?:-?\p{L}(?!\p{L}))?)/u.exec(name);
  const quoted = withGuillemets(name).replace(number?.[0] ?? "", "");
  return { number: number?.[1] ?? "", title: titleBesideCompany(oneLine(quoted)) ?? titlesIn(quoted)[0] ?? "" };
}

const bareOf = (name: string): string => oneLine(name.replace(LEGAL_FORM, "$1 ").replace(/[«»"“”„]/g, " "));

/** Proposes a short name, such as "№ 5 «Балапан»". A centre at a school does not take the school's number and title as its own. */
export function shortNameOf(legal: string): string {
  const [centre, school = ""] = legal.includes(" жанындағы ") ? legal.split(" жанындағы ").reverse() : legal.split(" при ");
  const isHosted = !partsOfName(centre).title && partsOfName(school).title !== "";
  const { number, title } = partsOfName(isHosted ? school : legal);
  if (isHosted) return fitted(`${begin(bareOf(centre))} (${title}`, `${number && ` № ${number}`})`);
  if (GENERIC.test(title)) return fitted(title, number && ` № ${number}`);
  if (title) return fitted(`${number && `№ ${number} `}«${title}`, "»");
  return fitted(bareOf(legal).split(/\s(?:при|акимата|отдела|управления|аппарата)\s/i)[0].replace(/^.*(әкімдігінің|бөлімінің|басқармасының)\s/i, "") || legal);
}
