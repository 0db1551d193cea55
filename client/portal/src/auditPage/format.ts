// SPDX-License-Identifier: Apache-2.0
/** Formats the names, authors and times of a ledger. */
import { t } from "../words/say";
import { words } from "./language";
import type { Author, Child, QueueKey, Review } from "./outputs";

const MINUTE_MS = 60_000;
const NAMES_MAX = 2;

/** Writes control characters as escapes, as kezek-audit does, so that a name cannot reorder or hide the text around it. */
export const escapeControls = (text: string): string =>
  text.replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`);

export function authorName({ role, actor, unsigned, restore }: Author): string {
  if (restore) return words.audit_page.restore;
  if (unsigned) return words.favour.unsigned;
  return actor > 0 ? t(words.favour.author, { role: words.role[role], actor: String(actor) }) : words.audit_page.no_author;
}

export const entryName = (index: number): string => t(words.audit_page.entry, { index: String(index) });

export const abridge = (names: string[]): string =>
  names.slice(0, NAMES_MAX).join(", ") + (names.length > NAMES_MAX ? ` (+${names.length - NAMES_MAX})` : "");

export const numbersOf = (children: Child[]): string =>
  abridge([...new Set(children.map(({ application }) => `№\u00a0${application}`))]);

export const queueName = ({ birth_year, kind }: Omit<QueueKey, "territory">): string =>
  t(words.audit_queue.name, { year: String(birth_year), kind: words.kind[kind] });

const findTerritory = (review: Review, number: number) => review.territories.find(({ territory }) => territory === number);

export const numberedName = (name: string, number: number): string => `${escapeControls(name)} (№\u00a0${number})`;

export const territoryName = (review: Review, number: number): string => numberedName(findTerritory(review, number)?.name ?? "", number);

export const kindergartenName = (review: Review, number: number): string =>
  escapeControls(review.kindergartens.find(({ kindergarten }) => kindergarten === number)?.name ?? `№\u00a0${number}`);

/** Returns TIME in ISO 8601 at this offset from UTC, or "" if it is outside the range of dates. */
export const isoTime = (time: number, offsetMinutes: number): string => new Date(time + offsetMinutes * MINUTE_MS).toJSON() ?? "";

/** Returns TIME in ISO 8601, as the territory's clocks then showed it. Territory 0 means the ledger's first one. */
export function localTime(review: Review, territory: number, time: number): string {
  const found = findTerritory(review, territory) ?? review.territories[0];
  const zone = found?.earlier_offsets.find(({ until }) => time < until) ?? found;
  return isoTime(time, zone?.utc_offset_minutes ?? 0);
}

export function formatDate(iso: string): string {
  const [, year, month, day] = /^(.+)-(\d\d)-(\d\d)/.exec(iso) ?? [];
  return year ? t(words.audit_page.date, { year, month, day }) : "?";
}

export const ISO_DATE = /(\b\d{4}-\d\d-\d\d\b)/g;

export const formatTime = (iso: string): string => `${formatDate(iso)}\u00a0${/\d\d:\d\d/.exec(iso) ?? ""}`;
