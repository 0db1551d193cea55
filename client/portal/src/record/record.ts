// SPDX-License-Identifier: Apache-2.0
// Encodes the entries that staff write, as docs/reference/ledger-format.md has them, and the text that is signed.
// Only the signed form.
import { fromHex, fromText, join, type Bytes } from "../bytes";
import { types } from "./fields";

type Value<Form> = Form extends readonly string[]
  ? Form[number]
  : Form extends "id" | "hash" | "hour" | "date" | "text" | "long text"
    ? string
    : Form extends "bool" | "setting"
      ? boolean
      : number;
/** An application says by a flag whether it has a date of its own; a `redate` always has one. What a policy leaves out
 * stays as it is set. */
type Optional<Type extends keyof typeof types> = Type extends "application" ? "applied_at" : keyof (typeof types)[Type]["added"];

type Fields<Type extends keyof typeof types> = {
  -readonly [Field in keyof (typeof types)[Type]["fields"]]: Value<(typeof types)[Type]["fields"][Field]>;
};

/** The fields of each type, named as in docs/reference/rules.md: words as spelled there,
 * ids and hashes in hex, hours as "18:00", dates as "2026-11-24". */
export type Command = {
  [Type in keyof typeof types]: { type: Type } & Omit<Fields<Type>, Optional<Type>> &
    Partial<Pick<Fields<Type>, Optional<Type> & keyof Fields<Type>>>;
}[keyof typeof types];

export interface Author {
  actor: number;
  request: string; /* 32 hex digits */
  signed_at: number; /* milliseconds since 1970 UTC */
}

const HAS_APPLIED_AT = 1;
const IS_SIGNED = 2;
const DAY_MS = 86_400_000;
const SIGNED_SINCE = 2;

/** Returns the lowest version that can represent COMMAND, so that older rules accept whatever they have. */
function versionOf(command: Command): number {
  const { since, added, fields } = types[command.type];
  const forms: Record<string, unknown> = fields;
  const values: Record<string, unknown> = command;
  // A setting that is false is given. Any other added field is omitted while it is zero.
  const given = Object.entries<number>(added).filter(([name]) => (forms[name] === "setting" ? values[name] !== undefined : values[name]));
  return Math.max(SIGNED_SINCE, since, ...given.map(([, version]) => version));
}

/** 0: stays as it is set. */
const SETTINGS: unknown[] = [undefined, false, true];
const sizes: Record<string, number> = { bool: 1, u16: 2, u32: 4, u64: 8, i32: 4, hour: 4, date: 4, time: 8, id: 16, hash: 32 };
const ranges: Record<string, [number, number]> = {
  bool: [0, 1],
  u16: [0, 0xffff],
  u32: [0, 0xffffffff],
  i32: [-0x80000000, 0x7fffffff],
  u64: [0, Number.MAX_SAFE_INTEGER],
  time: [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER],
};

const TEXT_SIZES_MAX: Record<string, number> = { text: 1024, "long text": 3584 };

function encodeNumber(form: string, value: number): Bytes {
  const bytes = new Uint8Array(sizes[form]!);
  const [least, most] = ranges[form]!;

  if (!Number.isInteger(value) || value < least || value > most) throw new RangeError(`${value} is no ${form}`);
  let rest = BigInt.asUintN(8 * bytes.length, BigInt(value));
  for (let i = 0; i < bytes.length; i++, rest >>= 8n) bytes[i] = Number(rest & 255n);
  return bytes;
}

/** "18:00" in minutes. */
const minutesOf = (hour: string) => hour.split(":").reduce((minutes, part) => minutes * 60 + Number(part), 0);

function encodeField(form: string | readonly string[], value: string | number | boolean): Bytes {
  if (typeof form !== "string") {
    const number = form.indexOf(String(value));
    if (number < 0) throw new RangeError(`no such word: ${value}`);
    return Uint8Array.of(number);
  }
  if (form in TEXT_SIZES_MAX) {
    const text = fromText(String(value));
    if (text.length > TEXT_SIZES_MAX[form] || text.includes(0)) throw new RangeError(`a ${form} of ${text.length} bytes is too long or contains U+0000`);
    return join(encodeNumber("u16", text.length), text);
  }
  if (form === "hour") return encodeNumber("i32", minutesOf(String(value)));
  if (form === "date") return encodeNumber("i32", Date.parse(String(value)) / DAY_MS);
  if (form in ranges) return encodeNumber(form, Number(value));
  const bytes = fromHex(String(value));
  if (bytes.length !== sizes[form]) throw new RangeError(`${value} is no ${form}`);
  return bytes;
}

/**
 * Encodes COMMAND without a signature at its end. Its time is the author's `signed_at`, so these are
 * the bytes that are signed; the leader stamps the entry's own time.
 */
export function encode(command: Command, author: Author): Bytes {
  const { number, fields } = types[command.type];
  const values = command as unknown as Record<string, string | number | boolean | undefined>;
  const added: Record<string, number> = types[command.type].added;
  const version = versionOf(command);
  const isDated = command.type === "application" && command.applied_at !== undefined;
  const flags = IS_SIGNED | (isDated ? HAS_APPLIED_AT : 0);
  const header = join(
    Uint8Array.of(version, number, flags, 0),
    encodeNumber("time", author.signed_at),
    encodeField("id", author.request),
    encodeNumber("u32", author.actor),
  );

  return join(
    header,
    ...Object.entries(fields).map(([name, form]) => {
      if (version < added[name]) return new Uint8Array();
      if (form === "setting") return Uint8Array.of(SETTINGS.indexOf(values[name]));
      const isOptional = name in added || (name === "applied_at" && command.type === "application");
      const value = values[name] ?? (isOptional ? 0 : undefined);
      if (value === undefined) throw new RangeError(`${name} is missing`);
      return encodeField(form, value);
    }),
  );
}

/** The text that the author signs for RECORD, in the cluster with this id (32 hex digits). */
export function signedText(record: Bytes, cluster: string): Bytes {
  return join(fromText("kezek command v1\n"), encodeField("id", cluster), record);
}
