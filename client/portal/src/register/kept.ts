// SPDX-License-Identifier: Apache-2.0
/** What this browser keeps of a register: each child's pseudonym, and each code before its entry leaves. So whatever happens, the
 * ledger has no code that nobody knows. Tabs share it, and the first one that gives a child a code is right. */
const PSEUDONYMS = "pseudonyms";
const CODES = "codes";

export type Store = typeof PSEUDONYMS | typeof CODES;

function settled<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

async function open(name: Store, mode: IDBTransactionMode): Promise<IDBObjectStore> {
  const opening = indexedDB.open("kezek-register", 1);
  opening.onupgradeneeded = () => [PSEUDONYMS, CODES].forEach((store) => opening.result.createObjectStore(store));
  const database = await settled(opening);
  const transaction = database.transaction(name, mode);
  transaction.oncomplete = transaction.onabort = () => database.close();
  return transaction.objectStore(name);
}

const whole = (store: IDBObjectStore): Promise<void> =>
  new Promise((resolve, reject) => {
    store.transaction.addEventListener("complete", () => resolve());
    store.transaction.addEventListener("abort", () => reject(store.transaction.error));
  });

export async function recallAll(name: Store): Promise<Map<string, string>> {
  const store = await open(name, "readonly");
  const [keys, values] = await Promise.all([settled(store.getAllKeys()), settled(store.getAll())]);
  return new Map(keys.map((key, i) => [key as string, values[i]]));
}

/** Keeps all or nothing. Throws: when the disk is full or the browser forbids it. */
export async function keepAll(name: Store, entries: Iterable<[string, string]>): Promise<void> {
  const store = await open(name, "readwrite");
  const kept = whole(store);
  for (const [key, value] of entries) store.put(value, key);
  await kept;
}

/** Returns the children of TERRITORY that have a code here, by pseudonym and kind. A browser that forbids storage has
 * none. */
export async function listCoded(territory: number): Promise<{ child: string; kind: string }[]> {
  const codes = await recallAll(CODES).catch(() => []);
  return [...codes].flatMap(([key, code]) => {
    const [town, child, kind] = key.split(" ");
    return code && Number(town) === territory ? { child, kind } : [];
  });
}

/** Deletes the entries whose values are obsolete, in one transaction, and returns the keys of the others. */
async function forgetWhere(name: Store, isObsolete: (value: string) => boolean): Promise<string[]> {
  const store = await open(name, "readwrite");
  const forgotten = whole(store);
  const [keys, values] = await Promise.all([settled(store.getAllKeys()), settled(store.getAll())]);
  for (const [i, key] of keys.entries()) if (isObsolete(values[i])) store.delete(key);
  await forgotten;
  return keys.filter((_, i) => !isObsolete(values[i])) as string[];
}

/** Deletes exactly these CODES, and then the identity numbers of all children that have no code here. */
export async function forgetCodes(codes: Set<string>): Promise<void> {
  const staying = await forgetWhere(CODES, (code) => code === "" || codes.has(code));
  const children = new Set(staying.map((key) => key.split(" ")[1]));
  await forgetWhere(PSEUDONYMS, (child) => !children.has(child));
}
