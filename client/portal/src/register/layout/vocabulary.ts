// SPDX-License-Identifier: Apache-2.0
/** The words of registers in Kazakh, Russian and English. A dot stands for a letter that only Kazakh has, because old files have
 * lost those letters.
 *
 * These lists only propose answers. The page acts without asking only on a text of which it knows every word, so a word that is
 * missing here causes a question, never a wrong import. */
import type { Meaning, Role } from "../model";

/** What a heading announces. `harmless` columns, such as an address, do not affect the queue. */
export type Topic = Role | "privilege" | "group" | "status" | "wishes" | "kindergarten" | "harmless";

export const plainOf = (text: string): string => text.toLowerCase().replace(/ё/g, "е").replace(/\s+/g, " ").trim();

const anyOf = (...patterns: RegExp[]): string => patterns.map(({ source }) => source).join("|");

/** Returns a function that removes the punctuation of a text, and all words that begin with one of STEMS or are one of WORDS. */
function remover(stems: string, words: string): (text: string) => string {
  const known = new RegExp(` (?:(?:${stems})\\S*|(?:${words})(?= |$))`, "g");
  return (text) => ` ${plainOf(text).replace(/[^\p{L}\d?]+/gu, " ")}`.replace(known, "").trim();
}

const ADULT = /родител|законн|матер|мать|мам[аы]|отц|отец|пап[аы]|заявител|представител|опекун|ата-?\s?ана|анасы|.кесі|parent|mother|father|guardian/;
const NAME = /ф\.? *и\.? *о|т\. ?а\. ?.|(^| )таә|фамили|(^| )(имя|аты|тегі)|name/;
const PHONE = /телефон|(^|[^а-я])тел([^а-я]|$)|phone|моб([^и]|ильн|$)|сотов|байланыс|.ялы/;
const PRIVILEGE = /льгот|же.ілді[кг]|привилег|приоритет|privilege|benefit|priority|категор|санат|categor/;
const KINDERGARTEN = /детск\S* сад|(^|[^а-я])(сад|д\/с|ддо|доу|ясли)([^а-я]|$)|детсад|балаба.ша|б.бекжай|дошкольн|kindergarten|nursery/;
const WISH = /желае|желан|предпоч|выбор|выбран|запрашива|приоритетн|[қк?]ала[ғг?]ан|[қк?]алау|[қк?]алайтын|та.дау|та.да.ан|та.дал.ан|prefer|wish|desired|choice|chosen|wanted|requested/;
/** The built-in grounds of privilege by their ids. The "медико-педагогическая" commission is neither of the last two. */
const GROUNDS = {
  service: /военносл|специальн.. гос|сотрудник.* сго|фельдъегер|.скери|арнаулы мемл|military/,
  large: /многодет|к.п ?балал|large famil/,
  disability: /инвалид|м.гедек|disab/,
  orphan: /сирот|без попечения|жетім|.ам.орлы.ынсыз|orphan/,
  needs: /особы\S* (\S+ )?потреб|ерекше .аже|special needs/,
  teacher: /педагог(?!и[чк])|пед(агогическ\S*|\.)? ?работник|учител(?!ьск|ев)|м[ұ?][ғ?]алім|teacher/,
  medical: /мед(ицинск\S*|\.)? ?работник|медик(а|и|ов)?(?![а-я])|медсестр|мед(ицина\S*|\.)? ?.ызметкер|(medical|health) worker/,
};
const { service: SERVICE, ...OTHER_GROUNDS } = GROUNDS;
const OUT_OF_TURN = new RegExp(anyOf(SERVICE, /вне ?очеред|кезектен тыс|out of turn/));
const FIRST_PRIORITY = new RegExp(anyOf(...Object.values(OTHER_GROUNDS), /первоочеред|бірінші кезек|first priority/));
const CORRECTIONAL = /коррекц|специальн|особы\S* (\S+ )?потреб|арнайы|т.зету|correctional|special/;
const ATTENDS = /зачисл|направлен|посеща|путевк|устроен|.абылдан|жолдама|барады|enrol|attend|referr/;
const LEFT = /выбы[лвт]|снят|отказ|уеха|перееха|исключ|отчисл|архив|аннулир|шы.арыл|шы..ан|шы.ты|кетті|кеткен|бас тарт|к.шіп|withdr|(^| )left|moved|removed|archive/;
const NOTHING = /^([-–—]*|нет|нету|не имеет|жо.|no|none|general|обычн..|общ..|общая очередь|без льгот.?|же.ілдігі жо.|жалпы)$/;
const ORDINARY = /обычн|общеразв|общ..( |$)|жалпы|ordinary|general/;
const WAITS = /^(в очереди|состоит в очереди|ожида\S*|очередь|очередники|активн\S*|кезек|кезекте( т.р)?|к.туде|waiting|waits|queue)$/;
const YES = /^(да|есть|и.|бар|yes|[+vxх1✓✔])$/;
const NO = /^(0|n|no|none|false|ложь|нету?|жо.|отсутству.т|не ?(име|предусм)\S*|.арастырылма.ан)\.?$/;
/** "нет инвалидности" names a privilege without granting it. */
const DENIED = /(^|[ ,;(])(не|нет|жо.|емес|no|not|без документ\S*)([ ,;)]|$)/;

export const NAME_PARTS = [/(^| )(фамилия|тегі|surname|last name|family name)/, /^(\S+ )?(имя|аты|first name|given name)|^name/, /(^| )(отчество|.кесіні. аты|patronymic|middle name)/];

const PARTICLES = "и|в|на|о|по|с|из|от|мен|ж.не|of|the|and|on|in|s";
const OWNERS = `${ADULT.source.replace("-?\\s?", " ?")}|ребен|дет[ие]|семь|бала|отбасы|child|famil`;
const withoutWishes = remover(
  `${WISH.source}|${OWNERS}|детск|сад|детсад|ясли|б.бекжай|дошкольн|организац|учрежд|мектепке|дейінгі|.йым|kindergarten|nurser|номер|н.мір|назван|наименов|атау|вариант|перв|втор|трет|четв|пят|бірінші|екінші|.шінші|т.ртінші|бесінші|\\d`,
  `${PARTICLES}|д|я|б|дс|до|ддо|доу|мд.|й|ый|ой|ий|е|ш[іы]|[іы]?нш[іы]|no|first|second|third|fourth|fifth`,
);

/** The first that fits is taken, so the specific patterns come first. */
const TOPICS: [Topic | undefined, RegExp][] = [
  ["name", /^.кесіні. аты$|^отчество/],
  ["phone", PHONE],
  ["parent", new RegExp(`^(?=.*(${ADULT.source}))(?=.*(${NAME.source}))|^(родител[ьи]|заявитель|ата-?\\s?анасы|parents?)$`)],
  ["privilege", new RegExp(`^(?!.*(дат|к.ні|date)).*(${anyOf(PRIVILEGE, OUT_OF_TURN, FIRST_PRIORITY)})`)],
  ["harmless", /^пол( |$)|жынысы|gender|^sex|адрес|мекен|address|жительств|прожива|возраст|^жасы|^age|место рожд|свидетельств|mail|эл.* почта/],
  ["harmless", /^(желаемый )?язык|^национальност|^гражданств|^language|(^| )(тілі?|[ұ?]лты|азаматты.ы|language|nationality|citizenship)$/],
  ["harmless", new RegExp(`^(?=.*(${ADULT.source}))(?=.*(иин|жсн|iin|рожд|ту.ан|birth))`)],
  [undefined, ADULT],
  ["iin", /иин|жсн|\biin\b|identity|индивидуальн.* номер|жеке с.йкест/],
  ["born", /рожд|ту.ан|birth|born/],
  ["number", /^(№|#|n|no)\.?$|^(№|номер|n|no\.?) *(п\/?п|по порядку|в очереди|очеред|in the queue)|^п\/п|^р\/[сн]|реттік|кезек.* (н.мірі|№)|^(queue )?number$|^очередь$/],
  ["applied", /(дат|день|к.н|date).*(подач|заявлен|постанов|регистр|учет|.тініш|тірке|кезек|appl|regist|filed)|(подач|постанов|.тініш|тірке|applied|applic).*(дат|к.н|date|on$)|^(подач|постанов|applied)/],
  ["time", /^(время|уа.ыт|time)|(уа.ыты|time)$/],
  ["group", /групп|^топ|тобы|group|вид очереди|kind$/],
  ["status", /статус|состояние|м.ртебе|к.йі|status|state/],
  ["kindergarten", KINDERGARTEN],
  ["name", new RegExp(`${NAME.source}|^(ребенок|бала(сы)?|child)$`)],
];

export function topicOf(heading: string): Topic | undefined {
  const plain = plainOf(heading);
  // "Желаемый язык" and "Желаемая дата зачисления в сад" announce other things.
  if (WISH.test(plain) && withoutWishes(plain) === "" && !/^приоритетн\S*( семь\S*)?$/.test(plain)) return "wishes";
  return TOPICS.find(([, pattern]) => pattern.test(plain))?.[0];
}

const withoutApplied = remover("дат|день|врем|подач|заявлен|постанов|регистрац|учет|очеред|к.н|уа.ыт|.тініш|бер[гі]|тірке|кезек|.ой|т.р.ан|date|time|appl|regist|filed", PARTICLES);
const withoutPrivilege = remover(`${anyOf(PRIVILEGE, OUT_OF_TURN, FIRST_PRIORITY)}|${OWNERS}|прав|вид|наличи|...ы.ы|т.рі|right`, PARTICLES);
const withoutGroup = remover("групп|топ|тобы|т.рі|group|вид|тип|очеред|kind|type", PARTICLES);
const withoutHarmless = remover(
  `${OWNERS}|желаемый язык|язык групп|язык|обучен|воспитан|тіл|о.ыту|т.рбие|language|instruction|национальн|.лты|nationality|гражданств|азаматты|citizenship|` +
    `адрес регистрац|адрес|домашн|фактич|мест|жительств|прожива|прописк|возраст|рожд|свидетельств|номер|почт|электрон|мекен|жай|т.р.ылы.ты|жынысы|жасы|ту.ан|жсн|иин|дата|gender|address|home|birth|date|e?mail`,
  `${PARTICLES}|пол|о.у|эл|e|sex|age|iin|фио`,
);

/** Whether the page knows every word of HEADING, given its topic. "Дата обновления заявления" is not such a heading. */
export function isPlainHeading(heading: string, topic: "applied" | "privilege" | "group" | "harmless"): boolean {
  const without = { applied: withoutApplied, privilege: withoutPrivilege, group: withoutGroup, harmless: withoutHarmless }[topic];
  return heading !== "" && without(heading) === "" && (topic !== "harmless" || topicOf(heading) === topic);
}

const withoutInstruction = remover(`${WISH.source}|язык|обучен|воспитан|групп|тіл|о.ыту|т.рбие|топ|language|instruction|group`, `${PARTICLES}|о.у`);

/** Whether HEADING announces the language of instruction. "Язык семьи" does not. */
export const isLanguageHeading = (heading: string): boolean => /язык|тіл|language/.test(plainOf(heading)) && withoutInstruction(heading) === "";

/** Whether HEADING announces what a family asks for, as opposed to what the child has. */
export const isWishedFor = (heading: string): boolean => WISH.test(plainOf(heading));

const withoutPhoneWords = remover(
  `${OWNERS}|телефон|моб|сот|домашн|рабоч|бабушк|дедушк|вац?т?сап|whats|phone|mobile|.ялы|ж.мыс|.жесі|атасы|апасы|\\d`,
  `${PARTICLES}|тел|дом|раб|доп|или|нет|нету|жо.|.й|ана|.ке|.же|ата|апа|no|none|or|home|work|mum|mom|dad`,
);

/** Whether TEXT, which stands beside a telephone number or in its place, only says whose it is or that there is none. */
export const isPhoneLabel = (text: string): boolean => withoutPhoneWords(text) === "" && !/[*!]/.test(text);

/** Whether TEXT is only the sum below a table. */
export const isTotal = (text: string): boolean => /^(итого|всего|барлы.ы|жиыны|total)( детей| бала)?[^\p{L}]*((дет|чел|реб|бала|child)\S*)?$/u.test(plainOf(text));

const SIGNER = anyOf(
  /руководител[ья]|начальника?|заведующ\p{L}+|директора?|заместитель|специалист|методист|секретарь|аким|исполнитель/u,
  /исп|ответственн(ый|ая)|(составил|проверил|подготовил|исполнил)а?|утверждаю|согласовано|подпись|м\. ?п/,
  /басшы(сы(ны.)?)?|басты.ы|ме.геруші(сі)?|директоры|маманы?|.діскер|орындаушы|орында.ан|жауапты|бекітемін|[қ?]олы/,
  /head of|director|signature|signed|(prepared|checked|approved) by/,
);
const SIGNATURE = new RegExp(`(^|[ (/])(${SIGNER})($|[ .,:_)/])`, "u");

/** Whether TEXT names somebody who signs a list, or the place for a signature. */
export const isSignature = (text: string): boolean => SIGNATURE.test(plainOf(text));

/** Whether HEADING announces a mere count of the rows. */
export const isSerialHeading = (heading: string): boolean => /п\/?п|по порядку|^р\/[сн]|реттік/.test(plainOf(heading));

const SIGNS: [Meaning, RegExp][] = [
  ["left", LEFT],
  ["attends", ATTENDS],
  ["out_of_turn", OUT_OF_TURN],
  ["first_priority", FIRST_PRIORITY],
  ["correctional", CORRECTIONAL],
  ["first_priority", /льгот[нау]|же.ілді[кг]|privileged/],
];
const ANY_SIGN = new RegExp(anyOf(...SIGNS.map(([, pattern]) => pattern)), "i");

/** Whether TEXT has a word that could affect the queue. */
export const hasSign = (text: string): boolean => ANY_SIGN.test(text);

/** Whether a HEADING with unknown words may announce wished kindergartens. */
export const mentionsWishes = (heading: string): boolean => WISH.test(plainOf(heading)) && KINDERGARTEN.test(plainOf(heading));

/** Whether TEXT says that a child has a place or has left. */
export const reportsState = (text: string): boolean => ATTENDS.test(plainOf(text)) || LEFT.test(plainOf(text));

/** Returns TEXT from the word on that says that a child has a place. A kindergarten before that word may be only a wish. */
export const fromAttendance = (text: string): string => new RegExp(`(${ATTENDS.source}).*`, "is").exec(text)?.[0] ?? "";

const ANY = /(^| )(люб(ой|ое|ая|ые|ую)|вс[её]( равно)?$|не ?важно|без разницы|не указан|кез[ -]?келген|б.рібір|барлы.ы|any( |$)|n\/a)/;

/** Whether TEXT, in a list of wishes, accepts any kindergarten and names none. */
export const isAnyKindergarten = (text: string): boolean => ANY.test(plainOf(text)) && !/[\d«"“]/.test(text);

/** Returns the ids of the built-in grounds that TEXT names. */
export const builtInGroundsIn = (text: string): string[] => Object.entries(GROUNDS).flatMap(([id, pattern]) => (pattern.test(plainOf(text)) ? id : []));

/** Whether TEXT has a mark of doubt or of a footnote. A question mark before a letter may be a lost Kazakh letter. */
export const isDoubtful = (text: string): boolean => /[*!]|\?(?![\p{L}?])/u.test(text);

export const isDenied = (text: string): boolean => DENIED.test(plainOf(text));
/** Whether TEXT is a denial and nothing else. */
export const isNo = (text: string): boolean => NO.test(plainOf(text));
export const isNothing = (text: string): boolean => NOTHING.test(plainOf(text));

/** Returns the likely meaning of a title, a note or any other TEXT. */
export function suggestMeaning(text: string): Meaning | undefined {
  const plain = plainOf(text);
  if (NOTHING.test(plain) || WAITS.test(plain)) return "general";
  if (DENIED.test(plain)) return undefined;
  return SIGNS.find(([, pattern]) => pattern.test(plain))?.[0] ?? (/общая очередь|жалпы кезек/.test(plain) ? "general" : undefined);
}

export interface Proposal {
  guess?: Meaning;
  suggestion?: Meaning;
}

const DOCUMENT = "справк|удостовер|аны.тама|ку.лік|certif|\\d";
const withoutCategory = remover(`${anyOf(OUT_OF_TURN, FIRST_PRIORITY)}|${OWNERS}|${DOCUMENT}|.ызметші|орган|групп|прав|no$`, `${PARTICLES}|г|ж|no`);
const withoutKind = remover(`${anyOf(CORRECTIONAL)}|обычн|общ|жалпы|ordinary|general|групп|тип|вид|очеред|топ|group|needs`, PARTICLES);

function proposeForPrivilege(plain: string, heading: string): Proposal {
  const announced = suggestMeaning(heading);
  const named = OUT_OF_TURN.test(plainOf(heading)) || FIRST_PRIORITY.test(plainOf(heading)) ? announced : undefined;
  const own = suggestMeaning(plain);
  if (own === "general") return { guess: own };
  if (YES.test(plain)) return named ? { guess: named } : { suggestion: "first_priority" };
  const isKnown = own !== undefined && withoutCategory(plain) === "" && !isDoubtful(plain);
  if (isKnown && (named ?? own) === own) return { guess: own };
  return { suggestion: plain === "0" ? "general" : isKnown ? named : (own ?? named) };
}

/** Proposes the meaning of a VALUE below HEADING. That a child no longer waits is never a guess. */
export function proposeForValue(value: string, heading: string): Proposal {
  const plain = plainOf(value);
  const topic = topicOf(heading);
  if (topic === "privilege" && isPlainHeading(heading, topic)) return proposeForPrivilege(plain, heading);
  if (topic === "group" && isPlainHeading(heading, topic)) {
    const kind = CORRECTIONAL.test(plain) ? "correctional" : ORDINARY.test(plain) || NOTHING.test(plain) ? "general" : undefined;
    if (kind) return withoutKind(plain) === "" && !isDoubtful(plain) ? { guess: kind } : { suggestion: kind };
  }
  if (WAITS.test(plain)) return { guess: "general" };
  // "ул. Специальная" is a street.
  if (isPlainHeading(heading, "harmless")) return { suggestion: suggestMeaning(plain) === "left" ? "left" : undefined };
  return { suggestion: suggestMeaning(plain) ?? (hasSign(heading) && !DENIED.test(plain) ? suggestMeaning(heading) : undefined) };
}

/** Returns TEXT, which says that a child has a place, unless it evidently names no kindergarten. */
export function kindergartenIn(text: string): string {
  const plain = plainOf(text);
  const isNamed = /№ *\d|["«“]/.test(plain) || (KINDERGARTEN.test(plain) && !ATTENDS.test(plain.split(" ").pop()!));
  return isNamed || (!ATTENDS.test(plain) && !YES.test(plain) && /\p{L}/u.test(plain)) ? text : "";
}
