// SPDX-License-Identifier: Apache-2.0
/* Keeps the pages that this phone has seen, for when there is no network. Answers of the gateway are not kept here: the
 * pages remember the last ones themselves, with their time. */
const CACHE = "kezek-[build]";
const ASSETS = /\/assets\/[^"]+/g;
const LANGUAGE = /^\/(kk|ru|en)/;
/** What is shown instead of a page that is not kept. It reads without its script. */
const OFFLINE = ["/kk/offline", "/ru/offline", "/en/offline"];
/** How long a navigation waits for the network if the page has a copy, and if it has none. */
const COPY_WAIT_MS = 4000;
const OFFLINE_WAIT_MS = 30_000;

self.addEventListener("install", (event) => event.waitUntil(prepare()));
self.addEventListener("activate", (event) => event.waitUntil(takeOver()));
self.addEventListener("message", (event) => event.waitUntil(keepFamilyPages(event.data.language)));
self.addEventListener("push", (event) => event.waitUntil(show(event.data.json())));
self.addEventListener("pushsubscriptionchange", (event) => event.waitUntil(renewPush(event.newSubscription)));
self.addEventListener("notificationclick", (event) => event.waitUntil(lead(event.notification)));
self.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.method !== "GET" || origin !== location.origin) return;
  if (request.mode === "navigate") {
    event.respondWith(open(event));
    event.waitUntil(renewPush()); // Some browsers fire no pushsubscriptionchange, and an earlier renewal may have failed.
  } else if (pathname.startsWith("/assets/")) {
    event.respondWith(fromCache(request));
  }
});

async function prepare() {
  await (await caches.open(CACHE)).addAll([...OFFLINE, "[look]"]);
  await self.skipWaiting();
}

/** Forgets what an older portal left, and keeps the page that is open already. */
async function takeOver() {
  const names = await caches.keys();
  await Promise.all(names.filter((name) => name !== CACHE).map((name) => caches.delete(name)));
  await self.clients.claim();
  for (const client of await self.clients.matchAll()) {
    await keep(client.url, await fetch(client.url));
  }
}

/** Without what its own script reads: the page of every number is /kk/n. */
const pageOf = (url) => new URL(url).pathname.replace(/\/(\d.*)?$/, "");

/** Returns the language of the page that this phone saw last. A page that is stored again moves to the end of the cache. */
async function findLastLanguage() {
  const paths = (await (await caches.open(CACHE)).keys()).map(({ url }) => new URL(url).pathname);
  return paths.filter((path) => /^\/(kk|ru|en)\//.test(path) && !OFFLINE.includes(path)).pop()?.slice(1, 3);
}

/** Returns the copy of a page that IS_WANTED accepts. It prefers the shortest address, which has no number. */
async function findCopy(cache, isWanted) {
  const url = (await cache.keys()).map(({ url }) => url).filter((url) => isWanted(pageOf(url))).sort()[0];
  return url && cache.match(url);
}

/** Returns the page from the network. Without a response in time, it returns the page's copy, or the same page of
 * another number or in another language, or the offline page. */
async function open(event) {
  const { request } = event;
  // A text message links to /n/NUMBER. Without a saved language, the gateway chooses one. Both keep the fragment.
  const { pathname, search } = new URL(request.url);
  const language = pathname.startsWith("/n/") && (await findLastLanguage());
  if (language) return Response.redirect(`/${language}${pathname}${search}`);
  const fetching = fetch(request);
  event.waitUntil(fetching.then((response) => keep(request.url, response.clone())).catch(() => {}));
  const cache = await caches.open(CACHE);
  const wanted = pageOf(request.url) || `/${await findLastLanguage()}`;
  const copy = (await cache.match(request.url)) ?? (await findCopy(cache, (page) => page === wanted));
  const silence = new Promise((resolve) => setTimeout(resolve, copy ? COPY_WAIT_MS : OFFLINE_WAIT_MS));
  const response = await Promise.race([fetching.catch(() => {}), silence]);
  // An overloaded gateway still takes claims, and the copy can send one. A proxy answers for a stopped gateway.
  if (response && response.status !== 429 && response.status < 500) return response;
  const prefix = pathname.startsWith("/n/") ? `/${navigator.language}` : wanted;
  const offline = OFFLINE.find((path) => path.startsWith(prefix.slice(0, 3))) ?? OFFLINE[0];
  const isTranslation = (page) => page.replace(LANGUAGE, "") === wanted.replace(LANGUAGE, "");
  return copy ?? (await findCopy(cache, isTranslation)) ?? response ?? (await cache.match(offline)) ?? fetching;
}

/** Keeps the home page and the position page with all the scripts that they may import, so that a family can read its
 * referral offline even if it has opened neither. These copies name no child. */
async function keepFamilyPages(language) {
  const cache = await caches.open(CACHE);
  const scripts = new Set();
  for (const url of ["", "n/"].map((page) => `${location.origin}/${language}/${page}`)) {
    if (!(await cache.match(url))) await keep(url, await fetch(url));
    for (const path of (await (await cache.match(url)).text()).match(ASSETS)) scripts.add(new URL(path, url).href);
  }
  for (const url of scripts) {
    const text = await (await fromCache(url)).text();
    for (const [, path] of text.matchAll(/"(\.\/[\w-]+\.js)"/g)) scripts.add(new URL(path, url).href);
  }
}

/** Keeps a page and what it loads. A fragment can hold a family's code or an invitation, so it is stored neither in the
 * key nor in the response, which remembers its address. */
async function keep(url, response) {
  if (!response.ok) return;
  const cache = await caches.open(CACHE);
  const text = await response.text();
  await cache.put(url.split("#")[0], new Response(text, response));
  await Promise.all((text.match(ASSETS) ?? []).map(async (path) => (await cache.match(path)) ?? cache.add(path)));
  // A family must be able to delete its child without a network, even if it has never opened that page.
  const language = /^\/(kk|ru|en)\/(?!staff)/.exec(new URL(url).pathname)?.[1];
  const deletion = `${location.origin}/${language}/delete`;
  if (language && !(await cache.match(deletion))) await keep(deletion, await fetch(deletion));
}

/** These never change. What a page loads with import() is kept too, so that it is there without a network. */
async function fromCache(request) {
  // A gateway with --origins sends Vary: Origin. A page requests a script with that header, and this worker without it.
  const kept = await caches.match(request, { ignoreVary: true });
  if (kept) return kept;
  const response = await fetch(request);
  const copy = response.clone();
  if (response.ok) caches.open(CACHE).then((cache) => cache.put(request, copy)).catch(() => {});
  return response;
}

/** Shows a notification. It replaces an earlier one only if that has the same link and the same text. One about a child
 * that was deleted without a network is not shown, and the siblings move to a new subscription, which ends the old one. */
async function show({ text, link }) {
  const tokens = await withTokens("readonly", (store) => store.getAll()).catch(() => []);
  const number = Number(/\/n\/(\d+)/.exec(link)?.[1]);
  if (tokens.some(({ hadDeletion }) => hadDeletion) && !tokens.some(({ application }) => application === number)) {
    await (await self.registration.pushManager.getSubscription())?.unsubscribe();
    return renewPush();
  }
  await self.registration.showNotification("Kezek", { body: text, data: link, tag: `${link} ${text}`, renotify: true });
}

/** Opens the page that has the news, or brings it to the front. */
async function lead(notification) {
  notification.close();
  const url = new URL(notification.data, location.origin).href;
  const open = (await self.clients.matchAll({ type: "window" })).find((client) => client.url.split("#")[0] === url.split("#")[0]);
  return open ? open.focus() : self.clients.openWindow(url);
}

/** Runs ACT on the tokens that src/data/pushTokens.ts saves, and resolves to its result. */
const withTokens = (mode, act) =>
  new Promise((resolve, reject) => {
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
  });

/** Sends the browser's push subscription to the notifier for each child that still has an earlier one there. */
async function renewPush(newSubscription) {
  const { pushManager } = self.registration;
  try {
    const tokens = await withTokens("readonly", (store) => store.getAll());
    if (tokens.length === 0) return;
    const applicationServerKey = Uint8Array.from(atob(tokens[0].key), (character) => character.charCodeAt(0));
    const subscription =
      newSubscription ??
      (await pushManager.getSubscription()) ??
      (await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey }));
    const outdated = tokens.filter(({ endpoint }) => endpoint !== subscription.endpoint);
    await Promise.allSettled(outdated.map((saved) => renewChild(saved, subscription)));
  } catch {
    // The permission is gone, or the push service is unreachable. The next page that opens tries again.
  }
}

async function renewChild(saved, subscription) {
  const { application, token } = saved;
  const { endpoint } = subscription;
  const read = (name) => btoa(String.fromCharCode(...new Uint8Array(subscription.getKey(name))));
  const { ok, status } = await fetch(`/api/v1/applications/${application}/addresses/renew`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ token, address: endpoint, keys: { p256dh: read("p256dh"), auth: read("auth") } }),
  });
  if (!ok && status !== 404) return;
  await withTokens("readwrite", (store) => {
    const request = store.get(application);
    request.onsuccess = () => {
      if (request.result?.token !== token) return; // A page has forgotten the child or subscribed again meanwhile.
      if (ok) store.put({ application, token, key: saved.key, endpoint });
      else store.delete(application);
    };
    return request;
  });
}
