// SPDX-License-Identifier: Apache-2.0
/** What this phone remembers, in localStorage. A browser that forbids it remembers until the page is closed. */
const unkept = new Map<string, string>();

export function recall<T>(name: string): T | undefined {
  try {
    return JSON.parse(unkept.get(name) ?? localStorage.getItem(`kezek.${name}`) ?? "null") ?? undefined;
  } catch {
    return undefined;
  }
}

/** The names of copies of public responses begin with this. They are removed whenever space is needed. */
const COPY = "seen.";

/** Stores TEXT, or removes NAME if there is none. Returns false if the browser refuses. */
function write(name: string, text?: string): boolean {
  try {
    if (text === undefined) localStorage.removeItem(`kezek.${name}`);
    else localStorage.setItem(`kezek.${name}`, text);
    return true;
  } catch {
    return false;
  }
}

/** Like write(), but removes all copies if the storage is full, so that they never take the space of a family's code. */
function writeWithRoom(name: string, text?: string): boolean {
  if (write(name, text)) return true;
  for (const copy of namesOf(COPY)) write(copy);
  return write(name, text);
}

/** Without a value, it is forgotten. Returns: whether it outlives the page. */
export function keep(name: string, value?: unknown): boolean {
  const text = value === undefined ? undefined : JSON.stringify(value);
  const isKept = writeWithRoom(name, text);
  if (isKept || text === undefined) unkept.delete(name);
  else unkept.set(name, text);
  return isKept;
}

/** Keeps a copy of a public response, if there is room for it. */
export function keepCopy(name: string, value: unknown): void {
  writeWithRoom(COPY + name, JSON.stringify(value));
}

export const recallCopy = <T>(name: string): T | undefined => recall<T>(COPY + name);

/** Removes the lists of all territories that earlier releases kept, which can have megabytes. */
export function forgetOldCopies(): void {
  for (const name of namesOf("towns.")) write(name);
}

const deletions = recall<number>("deletions");

export const countDeletion = (): boolean => keep("deletions", (deletions ?? 0) + 1);

/** Whether a family's code was deleted after this page was loaded. */
export const isOutdated = (): boolean => recall("deletions") !== deletions;

/** Whether the browser has refused to keep something. */
export const isForgetful = (): boolean => unkept.size > 0;

/** Returns: the names of what is remembered that begin so. */
export function namesOf(beginning: string): string[] {
  let kept: string[] = [];
  try {
    kept = Object.keys(localStorage).map((name) => name.replace(/^kezek\./, ""));
  } catch {
    // Nothing is.
  }
  return [...kept, ...unkept.keys()].filter((name) => name.startsWith(beginning));
}
