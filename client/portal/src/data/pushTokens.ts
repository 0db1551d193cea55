// SPDX-License-Identifier: Apache-2.0
/** The tokens with which this browser renews its push subscriptions. They are in IndexedDB, because static/worker.js
 * reads and writes them too. A family code is never stored here. */
export interface PushToken {
  application: number;
  token: string;
  /** The server's public key, in base64. */
  key: string;
  /** The endpoint that the notifier has. */
  endpoint: string;
  /** A child was deleted from this browser, and the notifier may still have the endpoint for it. */
  hadDeletion?: true;
}

/** Resolves to undefined in a browser that forbids the storage. Its subscription works until it is replaced. */
function transact<T>(mode: IDBTransactionMode, act: (store: IDBObjectStore) => IDBRequest<T>): Promise<T | undefined> {
  return new Promise<T>((resolve, reject) => {
    const opening = indexedDB.open("kezek-push", 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore("tokens", { keyPath: "application" });
    opening.onerror = reject;
    opening.onsuccess = () => {
      const transaction = opening.result.transaction("tokens", mode);
      const request = act(transaction.objectStore("tokens"));
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = reject;
      opening.result.close();
    };
  }).catch(() => undefined);
}

export const pushTokens = async () => (await transact<PushToken[]>("readonly", (store) => store.getAll())) ?? [];

export const pushTokenOf = (application: number) =>
  transact<PushToken | undefined>("readonly", (store) => store.get(application));

export const keepPushToken = (token: PushToken) => transact("readwrite", (store) => store.put(token));

export const forgetPushToken = (application: number) => transact("readwrite", (store) => store.delete(application));
