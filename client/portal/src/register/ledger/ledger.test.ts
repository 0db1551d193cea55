// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Kind } from "../../data/answers";
import { keep } from "../../data/store";
import { plainSheet } from "../grid";
import type { Child } from "../model";
import type { Job } from "../queue";
import { keepAnswers, recallAnswers } from "../remembered";
import { townsNamedIn } from "../titles";
import { type Comparison, type Correction, findCorrections, isUnfinished, isUnrelated } from "./differences";
import { correct } from "./entries";
import { groupByImport, type Imported } from "./imports";
import { makeMatcher } from "./kindergartenNames";
import { appliedAt, type Compared, findApplication, type Known, looksImported } from "./known";
import { isPicked, pickAll } from "./picks";
import { whyStays } from "./staying";
import { listToWrite } from "./wishes";

const NOW = "2026-11-24T10:00:00+05:00";
const QUEUE = { birth_year: 2022, kind: "ordinary", category: "general" } as const;

const row = (more: Partial<Child> = {}): Child => ({ sheet: "", row: 0, number: "", name: "", phone: "", parent: "", iin: "", ...QUEUE, day: "2023-03-05", order: 7, ...more });

const application = (more: Partial<Known> = {}): Known => ({
  ...{ application: 100, child: "c", ...QUEUE, state: "waiting", applied_ms: appliedAt(row(), NOW), secret: "", origin: "import", changed: [] },
  ...more,
});

const compared = (child: Child, known?: Known): Compared => ({ ...child, child: "c", applied_ms: appliedAt(child, NOW), known, isImported: !!known && looksImported(known), code: "" });

/** Returns each correction as its subject, and its obstacle or else its doubt. Every place is in kindergarten 3. */
const offered = (children: Compared[], more: Partial<Comparison> = {}): string[] =>
  findCorrections({ children, gone: [], missing: [], now: NOW, ...more }, () => 3).map(({ subject, doubt, obstacle }) =>
    [subject, obstacle ? `!${obstacle}` : doubt && `?${doubt}`].filter(Boolean).join(""),
  );

const one = (child: Partial<Child>, known: Partial<Known> = {}): string[] => offered([compared(row(child), application(known))]);

test("each difference is one correction, and an equal child has none", () => {
  assert.deepEqual(one({}), []);
  assert.deepEqual(one({ day: "2023-01-01", category: "out_of_turn", birth_year: 2021, attends: "3" }), ["date", "category", "queue", "attends"]);
  assert.deepEqual(one({ kind: "correctional" }), ["queue"]);
  assert.deepEqual(one({ attends: "3", day: "2026-11-24", isUndated: true }, { state: "enrolled", attends: 3 }), []);
  assert.deepEqual(one({ attends: "3" }, { state: "enrolled", attends: 2 }), ["attends"]);
});

test("an older or partial file neither brings a child back nor takes its place by default", () => {
  assert.deepEqual(one({}, { state: "withdrawn" }), ["returns?ended"]);
  assert.deepEqual(one({}, { state: "enrolled", attends: 3 }), ["returns?placed"]);
  const gone = { sheet: "", row: 0, iin: "", name: "", kind: "ordinary" } as const;
  assert.deepEqual(offered([], { gone: [{ gone, known: application({ state: "enrolled", attends: 3 }) }] }), ["left?placed"]);
});

const STORED = { application: 100, by_family: false, reachable: false, has_contact: true };
const SUBSCRIBED = { stored: { ...STORED, by_family: true } };

test("a correction that ends the wait of a family that uses the portal is not ticked, and needs the notifier", () => {
  const gone = { sheet: "", row: 0, iin: "", name: "", kind: "ordinary" } as const;
  function all(more: Partial<Known>, isNotifierDown = false): string[] {
    const known = application(more);
    const children = [compared(row({ attends: "3", day: "2023-01-01" }), known)];
    return offered(children, { gone: [{ gone, known }], missing: [known], isNotifierDown });
  }
  assert.deepEqual(all({ stored: STORED }), ["date", "attends", "left", "missing?absent"]);
  for (const more of [SUBSCRIBED, { authors: ["family"] } satisfies Partial<Known>]) {
    assert.deepEqual(all(more), ["date", "attends?used", "left?used", "missing?used"]);
  }
  assert.deepEqual(all({}, true), ["date", "attends!notifier", "left!notifier", "missing!notifier"]);
});

test("a correction that ends a call or a referral is left to the desk", () => {
  const inStates = (child: Partial<Child>): string[] =>
    (["waiting", "called", "referred"] as const).flatMap((state) => offered([compared(row({ category: "first_priority", ...child }), application({ category: "first_priority", state }))]));
  assert.deepEqual(inStates({ birth_year: 2021 }), ["queue", "queue!cancels", "queue!cancels"]);
  assert.deepEqual(inStates({ category: "general" }), ["category", "category!cancels", "category!cancels"]);
  assert.deepEqual(inStates({ category: "out_of_turn" }), ["category", "category", "category!referred"]);
});

test("a tick does not outlast somebody else's change, and a group's tick leaves such changes alone", () => {
  const plain: Correction = { subject: "returns", known: application(), doubt: "ended" };
  const changed: Correction = { subject: "returns", known: application({ application: 101 }), doubt: "changed" };
  const picks = pickAll([plain, changed], true);
  assert.deepEqual([plain, changed, { ...plain, doubt: changed.doubt }].map((correction) => isPicked(correction, picks)), [true, false, false]);
  assert.equal(isPicked(changed, pickAll([changed], true)), true);
});

test("a file that shares no child with earlier imports is noticed", () => {
  const [stranger, missing] = [compared(row()), [application()]];
  assert.equal(isUnrelated({ children: [stranger], gone: [], missing }), true);
  assert.equal(isUnrelated({ children: [stranger], gone: [], missing: [] }), false);
  assert.equal(isUnrelated({ children: [stranger, compared(row(), application())], gone: [], missing }), false);
});

test("no further entry is signed once the page has left the file", async () => {
  const controller = new AbortController();
  const job = {
    town: { now: NOW },
    tell: () => {},
    signal: controller.signal,
    get session() {
      return assert.fail("an entry was signed");
    },
  } as unknown as Job;
  controller.abort();
  assert.deepEqual(await correct([{ subject: "missing", known: application() }], job), []);
});

test("what somebody else changed or entered is not selected, and only that fact", () => {
  assert.deepEqual(one({ day: "2023-01-01", category: "out_of_turn" }, { changed: ["category"] }), ["date", "category?changed"]);
  assert.deepEqual(one({}, { state: "withdrawn", changed: ["place"] }), ["returns?changed"]);
  assert.deepEqual(one({ day: "2023-01-01" }, { origin: "new" }), ["date?entered"]);
  assert.deepEqual(one({ day: "2023-01-01" }, { origin: "dated", applied_ms: Date.parse("2023-03-05T23:59:59.999+05:00") }), ["date?entered"]);
  assert.deepEqual(one({ day: "2023-01-01" }, { origin: "dated" }), ["date"], "an earlier release imported it");
  const gone = { sheet: "", row: 0, iin: "", name: "", kind: "ordinary" } as const;
  const left = [application(), application({ state: "referred" }), application({ changed: ["place"] })].map((known) => ({ gone, known }));
  assert.deepEqual(offered([], { gone: left, missing: [application()] }), ["left", "left?offered", "left?changed", "missing?absent"]);
});

test("what the state does not allow has its reason", () => {
  assert.deepEqual(one({ day: "2023-01-01", category: "out_of_turn", attends: "3" }, { state: "called" }), ["date!called", "category", "attends?offered"]);
  assert.deepEqual(one({ category: "out_of_turn", attends: "3" }, { state: "referred" }), ["category!referred", "attends!referred"]);
  assert.deepEqual(one({ birth_year: 2021, attends: "3" }, { state: "paused" }), ["queue", "attends!paused"]);
  assert.deepEqual(one({}, { state: "enrolled", attends: 2, changed: ["place"] }), ["returns!enrolled"]);
  assert.deepEqual(one({ attends: "3" }, { state: "enrolled", attends: 2, in_transfer: true }), ["attends!transfer"]);
});

test("shifted numbers are corrected only where they change the order", () => {
  const at = (order: number, was?: number): Compared => compared(row({ order }), was ? application({ applied_ms: appliedAt(row({ order: was }), NOW) }) : undefined);
  assert.deepEqual(offered([at(4, 5), at(5, 6), at(6, 7)]), []);
  assert.deepEqual(offered([at(5, 6), at(6, 5), at(7, 7)]), ["order", "order"]);
  assert.deepEqual(offered([at(5), at(6, 5), at(7, 6)]), ["order", "order"], "the new child would stand behind the old 5");
});

test("an interrupted import is finished, and is not a correction", () => {
  const child = compared(row({ attends: "3" }), application({ state: "resting" }));
  assert.deepEqual([isUnfinished(child), offered([child])], [true, []]);
  assert.equal(isUnfinished(compared(row({ attends: "3" }), application({ state: "resting", changed: ["place"] }))), false);
});

test("a changed kind finds the old application, unless the child is in both queues", () => {
  const known = application();
  const find = (child: Partial<Child>, allKinds: Kind[], ownKinds: Kind[] = ["correctional"], found = known): Known | undefined =>
    findApplication(row({ kind: "correctional", ...child }), [found], { ownKinds, allKinds: new Set(allKinds), now: NOW });
  const later = { day: "2024-01-01" };
  assert.equal(find({}, ["correctional"]), known);
  assert.equal(find(later, ["ordinary", "correctional"]), known);
  assert.equal(find(later, ["correctional"]), undefined, "a separate register");
  assert.equal(find({}, ["ordinary", "correctional"], ["ordinary", "correctional"]), undefined);
  assert.ok(find(later, ["correctional"], ["correctional"], application({ changed: ["queue"] })), "a clerk changed the kind");
});

test("a kindergarten is certain only if it alone explains the whole text", () => {
  const match = makeMatcher(
    [["№ 7 «Балапан»", "ГККП «Ясли-сад № 7 «Балапан» акимата города"], ["№ 17 «Қарлығаш»"], ["Ақбота"], ["№ 2 «Күншуақ»"], ["№ 3 «Күншуақ»"], ["Алтын сақа"], ["№ 9 «Ертегі»"]].map(
      ([name, legal_name], i) => ({ kindergarten: i + 1, name, legal_name, open: i !== 6 }),
    ),
  );
  const certain = { 1: ["7", "д/с №07", "я/с Балапан", "Ясли-сад № 7 Балапан акимата города", "Бaлaпaн"], 2: ["Карлыгаш", "№17 балабақша"], 3: ["зачислен в АКБОТА"], 5: ["Куншуак 3"] };
  for (const [number, texts] of Object.entries(certain)) for (const text of texts) assert.equal(match(text).certain?.kindergarten, Number(number), text);
  for (const text of ["Куншуак", "№ 7 Карлыгаш", "1", "школа № 7", "направление № 7 от 02.03.2024", "Алтын", "детский сад", "Ертеги", "да"]) assert.equal(match(text).certain, undefined, text);
  assert.deepEqual(match("Куншуак").similar.map(({ kindergarten }) => kindergarten), [4, 5]);
});

test("a kindergarten without a number is recognised by its legal name, and is suggested before its namesakes", () => {
  const match = makeMatcher([
    { kindergarten: 1, name: "№ 2 «Күншуақ»", legal_name: "ГККП «Ясли-сад № 2 «Күншуақ»", open: true },
    { kindergarten: 2, name: "Күншуақ", legal_name: "ТОО «Детский сад «Күншуақ»", open: true },
  ]);
  assert.equal(match('ТОО "Детский сад "Куншуак"').certain?.kindergarten, 2);
  assert.equal(match("Күншуақ").certain, undefined);
  assert.deepEqual(match("Күншуақ").similar.map(({ kindergarten }) => kindergarten), [2, 1]);
});

test("a list has five different kindergartens at most, and never replaces what a family or a clerk has set", () => {
  const wishOf = (text: string): number[] | undefined => (text === "?" ? undefined : text === "-" ? [] : [Number(text)]);
  const list = (wishes: string, known: Partial<Known> = {}, more: Partial<Child> = {}): string | undefined =>
    listToWrite(compared(row({ wishes: [...wishes], ...more }), application({ wishes: [], ...known })), { wishOf, wholeOf: Number })?.join("");
  assert.deepEqual([list("2-21"), list("7654321"), list("21", { wishes: [2] })], ["21", "76543", "21"]);
  assert.deepEqual([list("2?"), list("-", { wishes: [2] }), list("2", { wishes: [2] }), list("2", {}, { attends: "1" })], Array(4).fill(undefined));
  const others: Partial<Known>[] = [{ changed: ["wishes"] }, { changed: ["place"] }, { state: "resting" }, { state: "called" }, { origin: "new" }];
  for (const known of others) assert.equal(list("2", known), undefined, JSON.stringify(known));
});

const DAY_MS = 86_400_000;
const fromFile = (number: number, mark: string, last_entry = number, more: Partial<Known> = {}, day = 0): Known =>
  application({ application: number, authors: [], imported: { time_ms: Date.parse(NOW) + day * DAY_MS, evidence: mark.repeat(32), last_entry }, ...more });

test("an undo leaves a child whose family has subscribed, or that was imported two weeks ago", () => {
  const why = (more: Partial<Known>, day = 0): string[] => whyStays(fromFile(1, "a", 1, more, day) as Imported, NOW);
  assert.deepEqual([why({}), why({ stored: STORED }), why({}, -13.9)], [[], [], []]);
  assert.deepEqual([why(SUBSCRIBED), why({ authors: ["rules"] }), why({}, -14)], [["subscribed"], ["rules"], ["old"]]);
});

test("an import is one file, or one day of an earlier release", () => {
  const applications = [fromFile(1, "0", 1, {}, -2), fromFile(2, "a", 2, {}, -2), fromFile(3, "b", 3, {}, -1), fromFile(4, "c"), fromFile(5, "b"), application()];
  assert.deepEqual([...groupByImport(applications, NOW).values()].map((own) => own.map(({ application: number }) => number)), [[1, 2], [3, 5], [4]]);
});

test("only a title's city or village is taken for a territory", () => {
  const named = (title: string): string[] => townsNamedIn([plainSheet("", [[title], ["№", "ФИО", "Адрес"], ["1", "А", "г. Алматы"]])]);
  for (const title of ["Текелі қаласы бойынша кезек", "Очередь по г.Текелі", "Отдел образования города Текелі", "с. Текелі", "Список (село Текелі)"]) assert.deepEqual(named(title), ["Текелі"], title);
  for (const title of ["Дети 2022 г. Общая очередь", "Составила С. Мысалова", "Сельский округ"]) assert.deepEqual(named(title), [], title);
});

test("an answer belongs to its territory, and one that all territories shared is only suggested", () => {
  const answers = { title: "left", "privilege.опека": "first_priority" };
  keepAnswers({ mark: "one", answers, earlier: {} }, 1);
  assert.deepEqual([recallAnswers("one", 1).answers, recallAnswers("one", 2)], [answers, { mark: "one", answers: {}, earlier: {} }]);
  keep("register", { mark: "one", answers, earlier: {} });
  assert.deepEqual(recallAnswers("one", 2), { mark: "one", answers: { "privilege.опека": "first_priority" }, earlier: { title: "left" } });
});
