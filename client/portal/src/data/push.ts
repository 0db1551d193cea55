// SPDX-License-Identifier: Apache-2.0
/** This browser's Web Push subscription, which all its children share. static/worker.js shows the notifications. */
import { areEqual, fromBase64, fromText, sha256, toBase64, toHex } from "../bytes";
import type { Addresses } from "./answers";
import type { Problem } from "./ask";
import type { Child } from "./children";
import { forgetPushToken, keepPushToken, type PushToken, pushTokenOf, pushTokens } from "./pushTokens";
import { post } from "./write";

/** Whether this browser supports Web Push. An iPhone does once the portal is on its home screen. */
export const canPush = () => "serviceWorker" in navigator && "PushManager" in window && "Notification" in window;

export const isIphone = () => /iPhone|iPad/.test(navigator.userAgent);

const digestOf = async ({ endpoint }: { endpoint: string }) => toHex(await sha256(fromText(endpoint))).slice(0, 16);

export async function findSubscription(): Promise<PushSubscription | null | undefined> {
  if (!canPush()) return undefined;
  return (await navigator.serviceWorker.getRegistration())?.pushManager.getSubscription();
}

/** Returns the `digest` by which the gateway's list identifies this browser, if it has a subscription. */
export async function findOwnDigest(): Promise<string | undefined> {
  const subscription = await findSubscription();
  return subscription ? digestOf(subscription) : undefined;
}

/** Returns the `digest` of this browser's address for CHILD if the person has taken the permission back, or else null. */
export async function findRevokedDigest({ application }: Child): Promise<string | null> {
  const saved = canPush() && Notification.permission !== "granted" && (await pushTokenOf(application));
  return saved ? digestOf(saved) : null;
}

/** Returns a subscription for the server's KEY. The present one is kept unless it IS_DEAD or has another key. */
export async function subscribe(key: string, isDead = false): Promise<PushSubscription> {
  const { pushManager } = await navigator.serviceWorker.ready;
  const applicationServerKey = fromBase64(key);
  const old = await pushManager.getSubscription();
  const oldKey = old?.options.applicationServerKey;
  if (old && !isDead && oldKey && areEqual(new Uint8Array(oldKey), applicationServerKey)) return old;
  await old?.unsubscribe();
  return pushManager.subscribe({ userVisibleOnly: true, applicationServerKey });
}

function describe(subscription: PushSubscription) {
  const read = (name: PushEncryptionKeyName) => toBase64(new Uint8Array(subscription.getKey(name)!));
  return { address: subscription.endpoint, keys: { p256dh: read("p256dh"), auth: read("auth") } };
}

/** Returns false if the notifier no longer has the subscription. It then stays off. */
async function renew(saved: PushToken, subscription: PushSubscription, key: string): Promise<boolean> {
  const { application, token } = saved;
  try {
    await post(`applications/${application}/addresses/renew`, { body: { token, ...describe(subscription) } });
  } catch (problem) {
    if ((problem as Problem).status !== 404) throw problem;
    await forgetPushToken(application);
    return false;
  }
  await keepPushToken({ application, token, key, endpoint: subscription.endpoint });
  return true;
}

/** Moves the other children of this browser to SUBSCRIPTION. The worker repeats what fails here. */
async function renewOthers({ application }: Child, subscription: PushSubscription, key: string) {
  const others = (await pushTokens()).filter((saved) => saved.application !== application);
  const outdated = others.filter(({ endpoint }) => endpoint !== subscription.endpoint);
  await Promise.allSettled(outdated.map((saved) => renew(saved, subscription, key)));
}

/** Makes SUBSCRIPTION this browser's address for CHILD, in the place of its earlier one. Throws: a Problem. */
export async function register(child: Child, subscription: PushSubscription, key: string, language: string) {
  const { application, code } = child;
  const saved = await pushTokenOf(application);
  if (!saved || !(await renew(saved, subscription, key))) {
    const body = { way: "push", language, ...describe(subscription) };
    const { token } = await post<Addresses>(`applications/${application}/addresses`, { code, body });
    if (token) await keepPushToken({ application, token, key, endpoint: subscription.endpoint });
  }
  await renewOthers(child, subscription, key);
}

/** Repairs what the worker cannot: it renews a subscription that the browser replaced or lost without an event, and
 * gets the token of one that an earlier portal made. It never asks the person, and never switches on what was off.
 * Returns: whether the list of addresses has changed. */
export async function repair(child: Child, { push_key: key, addresses }: Addresses): Promise<boolean> {
  if (!key || !canPush() || Notification.permission !== "granted") return false;
  const saved = await pushTokenOf(child.application);
  const ownDigest = await findOwnDigest();
  const listed = addresses.find(({ digest }) => digest === ownDigest);
  if (!saved && (!listed || listed.outcome === "failed")) return false;

  const subscription = await subscribe(key);
  const isListed = listed?.digest === (await digestOf(subscription));
  if (saved) {
    if (!isListed) await renew(saved, subscription, key);
    await renewOthers(child, subscription, key);
  } else {
    await register(child, subscription, key, listed!.language);
  }
  return !isListed;
}
