// SPDX-License-Identifier: Apache-2.0
/** Guesses the role of each column in a table of kindergartens from its heading, in Kazakh, Russian or English. */
import { oneLine } from "../../words/line";
import { fold } from "../../words/names";
import { type Language, LANGUAGES } from "../content";
import { SPECIAL } from "./groupWords";

export const TRANSLATED = ["legal_name", "address", "phone", "district"] as const;
const PLAIN = ["name", "own_number", ...TRANSLATED, "languages", "groups", "birth_years", "year", "special", "profile", "capacity", "state", "number"] as const;
export type PlainRole = (typeof PLAIN)[number];
/** `number` is the ledger's, and `own_number` is part of a name. A `year` column has a birth year in its heading. */
export type Role = "none" | PlainRole | `${(typeof TRANSLATED)[number]}:${Language}`;
export const ROLES: Role[] = ["none", ...PLAIN, ...TRANSLATED.flatMap((role) => LANGUAGES.map((one): Role => `${role}:${one}`))];

const HEAD = /руковод|завед|директор|басшы|менгеруш|\bhead|director|manager/;
const REGISTERED = /юрид|занды|legal|registered/;
const KINDERGARTEN = "(детск.. сад.?|детсад.?|ясли-сад.?|сад.?|балабакша.{0,3}|kindergartens?|(дошкольн.. )?(организаци.|учреждени.)|до|д[до][уо]|мду)";

/** The patterns apply to folded text, and the first that fits is taken. */
const HEADINGS: [PlainRole | "none", RegExp][] = [
  ["number", /kezek|кезек/],
  ["none", HEAD], // The ledger is public and permanent, so a person's name or telephone number is not taken by default.
  ["none", /ф\.? ?и\.? ?о|аты-жони|e-?mail|электрон|почт|пошта|сайт|web|отдел|болим|department/],
  ["own_number", new RegExp(`^(№|номер) ${KINDERGARTEN}$|^${KINDERGARTEN} (№|номири|number|no\\.?)$`)],
  ["year", /^\D*20\d\d\D*(г\.? ?р|рожд|туган|ж\.? ?т|born)|^((групп|топ|group)\D*)?20\d\d( ?[гж]\.?| год| жыл)?$/],
  ["profile", /^(профил|бейин|profile)|(вид|тип|профиль) (спец\S* )?(групп|нарушен)|топ(тын)? (тури|бейини)|kind of group/],
  ["special", new RegExp(`^(?!.*специалист).*(${SPECIAL.source})`)],
  ["capacity", /(мест|вместимость).* групп|топтагы орын|places in.* group/],
  ["none", /кол-?во|количеств|число|всего|(^| )саны|number of/],
  ["birth_years", /год.* рожд|туган жыл|birth year|years? of birth/],
  ["languages", /^(язык|тил|language)|(окыту|тарбие\S*) тил/],
  ["groups", /(^| )(групп[аы]?|топ(тар)?ы?|groups?)( |$)/],
  ["phone", /телефон|(^| )тел\.?( |$)|phone|^контакт|байланыс/],
  ["address", /адрес|мекен-? ?жай|address|местонахожд|орналаскан|^(улица|дом|коше(си)?|уй|street)$/],
  ["district", /^((наименование|название) )?(район|аудан|district)|(^| )(город.*|кала.*)\/ ?(район|аудан)/],
  ["state", /^(статус|состояние|мартебе|куйи|status|state)/],
  ["legal_name", /(полн|юридическ|официальн|толык|занды|ресми|legal|full|official).*(наимен|назван|атау|name)|(наимен|назван).*полн/],
  ["name", new RegExp(`наимен|назван|атауы|\\bname\\b|^${KINDERGARTEN}$`)],
];

const MARKS: Record<Language, RegExp> = {
  kk: /(^|[ (])(каз|гос|мемлекеттик|kk|kz|kazakh)/,
  ru: /(^|[ (])(рус|орыс|ru\b|russian)/,
  en: /(^|[ (])(англ|агылшын|en\b|english)/,
};

const plain = (heading: string): string => fold(oneLine(heading));
export const roleOf = (heading: string): PlainRole | "none" => HEADINGS.find(([, pattern]) => pattern.test(plain(heading)))?.[0] ?? "none";
const markOf = (heading: string): Language | undefined => LANGUAGES.find((one) => MARKS[one].test(plain(heading)));
const wordsOf = (heading: string): Language => (/атау|мекен|аудан/.test(plain(heading)) ? "kk" : /[а-я]/i.test(heading) ? "ru" : "en");

/** Whether the headings are those of a register of children, whose addresses must never reach the ledger. */
export const isAboutChildren = (headings: string[]): boolean =>
  headings.map(plain).some((text) => /(^| )(иин|жсн|iin)( |$)|дата рожд|туган куни|date of birth|(о\.?|имя) ребенка|баланын аты|child.s name/.test(text) && !HEAD.test(text) && !/бин|бсн/.test(text));

/** Returns a role for each heading. Several columns share a role only if their cells can be joined. */
export function guessRoles(headings: string[]): Role[] {
  // Families need the address at which the kindergarten is, which may differ from the registered one.
  const hasActualAddress = headings.some((heading) => roleOf(heading) === "address" && !REGISTERED.test(plain(heading)));
  const found = headings.map((heading) => (hasActualAddress && roleOf(heading) === "address" && REGISTERED.test(plain(heading)) ? "none" : roleOf(heading)));
  // A second table beside the first one repeats the heading of the names.
  const end = headings.findIndex((heading, i) => (found[i] === "name" || found[i] === "legal_name") && headings.indexOf(heading) < i);
  const taken = new Set<Role>();

  return headings.map((heading, i): Role => {
    if (isAboutChildren(headings) || (end >= 0 && i >= end)) return "none";
    const languages = new Set(headings.filter((_, other) => found[other] === found[i]).map((one) => markOf(one) ?? wordsOf(one)));
    const hasMarks = headings.some((one, other) => found[other] === found[i] && markOf(one));
    // A short name has one language only, so names in two languages are legal names.
    const base = found[i] === "name" && languages.size > 1 && !found.includes("legal_name") ? "legal_name" : found[i];
    const language = markOf(heading) ?? (languages.size > 1 && !hasMarks && base !== "phone" ? wordsOf(heading) : undefined);
    const role = (language && TRANSLATED.some((one) => one === base) ? `${base}:${language}` : base) as Role;
    if (taken.has(role) && !/^(phone|year|special|profile|groups)/.test(role) && !(role === "address" && /(^| )(дом|уй)$/.test(plain(heading)))) return "none";
    taken.add(role);
    return role;
  });
}
