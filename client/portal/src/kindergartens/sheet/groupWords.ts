// SPDX-License-Identifier: Apache-2.0
/** Reads groups, and the profiles of special groups, from the text of cells and headings. */
import { oneLine } from "../../words/line";
import { fold } from "../../words/names";
import { type Profile, PROFILES, stringOf, versionsOf } from "../content";
import { isSpecial, readYears } from "../groups";
import type { Content } from "../stored";
import { type OwnName, readLanguages } from "./languageWords";

/** The patterns apply to folded text. This one shows that a group is special, whereas a word such as "речь" alone does not. */
export const SPECIAL =
  /спец|коррекц|логопед|арнай|тузет|special|correction|нарушени\S* (реч|слух|зрен|опорно|интел)|сложн\S* нарушени|бузылыс|кемистиг|задержк|тежелу|по (зрению|слуху|речи)|речев(ая|ые)|слабовид|слабослыш|сурдо|тифло|аутиз|autis|disabilit|impair|(^|[^а-я])([от]нр|ффнр?|зпр|н?ода|дцп|рас|тмнр)([^а-я]|$)/;

const PROFILE_WORDS: Record<Profile, RegExp> = {
  speech: / (логопед|реч([иь] |ев)|[от]нр |ффнр? |сойлеу|тил (кемис|бузыл)|speech)/,
  hearing: / (слух|слабослыш|глух|сурдо|есту|hearing)/,
  sight: / (зрени|слабовид|незряч|тифло|кору |sight|vision|visual)/,
  movement: / (опорно|н?ода |дцп |тирек|movement|motor)/,
  development: / (зпр |задержк|дамудын теж|пдт |developmental)/,
  intellect: / (интеллект(а? |уальн\S* (нар|недост))|умствен|уо |зерде|intellect(ual dis| ))/,
  autism: / (аути[зс]|рас |autis)/,
  complex: / (сложн|множествен|тмнр |курдели|complex)/,
};

/** Returns the profiles that TEXT names, given that it describes special groups. */
export function profilesIn(text: string): Profile[] {
  const words = ` ${fold(text).replace(/\P{L}+/gu, " ")} `;
  return PROFILES.filter((profile) => PROFILE_WORDS[profile].test(words));
}

/** Returns the kind and the profile that a group's NAME shows. A group has one profile, so several give none. */
function specialByName(name: string): Content | undefined {
  const profiles = profilesIn(name);
  return SPECIAL.test(fold(name)) ? { kind: "correctional", ...(profiles.length === 1 && { profile: profiles[0] }) } : undefined;
}

/** Like specialByName(), for a TEXT that states a fact. There the bare name of a profile is enough. */
export function readSpecial(text: string): Content | undefined {
  const [profile] = /^(\S+|developmental delay|complex needs)$/i.test(text) ? profilesIn(text) : [];
  return specialByName(text) ?? (profile && { kind: "correctional", profile });
}

function readFact(text: string, own: OwnName[]): Content | undefined {
  const languages = readLanguages(text, own);
  if (/^20\d\d(?!\d)[^\d]*$/.test(text)) return { birth_year: parseInt(text) };
  if (/^\d{1,3}( ?(мест|орын|place)\S*)?$/.test(text)) return { capacity: parseInt(text) };
  return languages?.length === 1 ? { language: languages[0] } : readSpecial(text);
}

function readGroup(text: string, own: OwnName[]): Content[] {
  const [, name, inside] = /^(.+?) ?\(([^()]+)\)$/.exec(text) ?? [];
  const facts = inside?.split(",").map((one) => readFact(one.trim(), own));
  if (facts && !facts.includes(undefined)) return [Object.assign({ name }, ...facts) as Content];
  const years = readYears(text);
  if (years.length <= 1) return [{ name: text, ...(years[0] && { birth_year: years[0] }) }];
  return years.map((birth_year) => ({ name: /\p{L}{3}/u.test(text) ? text : String(birth_year), birth_year }));
}

/** Returns the items of a list that semicolons, line breaks or commas separate. */
export const itemsOf = (text: string): string[] => text.split(/[;\n]/.test(text) ? /[;\n]/ : /,(?![^()]*\))/).map(oneLine).filter(Boolean);

/** Returns the groups of a list with the facts that it states. */
export const readGroups = (text: string, own: OwnName[]): Content[] => itemsOf(text).flatMap((item) => readGroup(item, own));

/** Returns the groups READ, each with what its STORED namesake has and a cell cannot express: translations and unknown keys.
 * A name such as "Логопедическая" makes a group special, unless it is stored as an ordinary one. */
export function withStored(read: Content[], stored: Content[]): Content[] {
  const left = new Set(stored);
  return read.map((group) => {
    const namesakes = [...left].filter(({ name }) => versionsOf(name).includes(stringOf(group.name)));
    const ofYear = namesakes.filter(({ birth_year }) => birth_year === group.birth_year);
    const old = ofYear.find(({ language }) => language === group.language) ?? ofYear[0] ?? namesakes[0];
    const implied = specialByName(stringOf(group.name));
    if (!old) return { ...group, ...implied, ...group };
    left.delete(old);
    return { ...old, ...(isSpecial(old) && !old.profile && !group.kind && implied), ...group, name: old.name };
  });
}
