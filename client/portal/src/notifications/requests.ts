// SPDX-License-Identifier: Apache-2.0
/** The requests with which a family changes its contacts, and the texts for their failures. */
import { language } from "calendar";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { telling } from "words/addresses";

import type { Address, Addresses, Contact } from "../data/answers";
import { ask, Problem, unlessSilent } from "../data/ask";
import type { Child } from "../data/children";
import { findOwnDigest, register, repair, subscribe } from "../data/push";
import { forgetPushToken, pushTokenOf } from "../data/pushTokens";

export type Requests = ReturnType<typeof useRequests>;

export function explain(error: unknown): string {
  if (!(error instanceof Problem)) return telling.wrong_push; // The browser's push service has failed.
  return error.status >= 500 ? telling.down : error.title;
}

export function useRequests(child: Child, answer: Addresses, onAnswer: (answer: Addresses) => void) {
  const request = async (action: string, body?: object) =>
    onAnswer(await ask<Addresses>(`applications/${child.application}/addresses${action}`, { code: child.code, body }));
  const [ownDigest, setOwnDigest] = useState<string>();
  useEffect(() => void findOwnDigest().then(setOwnDigest, () => {}), [answer]);
  const repairing = useRef<Promise<void>>(undefined);
  useLayoutEffect(() => {
    // If the repair fails, the list shows what is wrong, and the next visit tries again.
    repairing.current = repair(child, answer).then((isChanged) => (isChanged ? request("") : undefined)).catch(() => {});
  }, []);

  /** A quick press can come before `ownDigest` is known. */
  const isOwn = async ({ way, digest }: Address) => way === "push" && digest === (await findOwnDigest().catch(() => undefined));
  /** Browsers ask for the PERMISSION only during a press. DEAD is a push address that this browser replaces. */
  async function addThisBrowser(permission: Promise<NotificationPermission>, dead?: Address) {
    if ((await permission) !== "granted") throw new Problem("denied", telling.denied);
    await repairing.current;
    const isOwnDead = dead !== undefined && (await isOwn(dead));
    const subscription = await subscribe(answer.push_key!, isOwnDead);
    const isKept = isOwnDead && (await pushTokenOf(child.application)); // The token renews it in place.
    if (dead && !isKept) await request("/erase", { number: dead.number });
    await register(child, subscription, answer.push_key!, language);
    await request("");
  }
  /** The token proves that the address is the sender's own, so it gets no last message. */
  async function erase(address: Address) {
    const saved = (await isOwn(address)) ? await pushTokenOf(child.application) : undefined;
    await request("/erase", { number: address.number, token: saved?.token });
    if (saved) await forgetPushToken(child.application);
  }

  /** The contact's revision when the family began to type. The list is read again meanwhile, unnoticed. */
  const revisionAtStart = useRef<number>(undefined);
  const beginTyping = () => void (revisionAtStart.current ??= answer.contact_revision);
  const endTyping = () => void (revisionAtStart.current = undefined);
  /** Saves CONTACT, or erases the one that is shown. If somebody else was first, the list shows that change. */
  async function changeContact(contact?: Contact) {
    const contact_revision = (contact && revisionAtStart.current) ?? answer.contact_revision ?? 0;
    try {
      await unlessSilent(request(contact ? "/contact" : "/contact/erase", { ...contact, seen: { contact_revision } }));
      endTyping();
    } catch (problem) {
      if (problem instanceof Problem && problem.type === "changed") {
        endTyping();
        onAnswer(problem.more.now as Addresses);
      }
      throw problem;
    }
  }

  const isRunning = useRef(false);
  const [isBusy, setBusy] = useState(false);
  /** Runs one action at a time, so that a double tap does not use up two of the day's confirmation links. */
  function run(action: () => Promise<void>) {
    if (isRunning.current) return;
    setBusy((isRunning.current = true));
    action().finally(() => setBusy((isRunning.current = false)));
  }
  const own = answer.addresses.find(({ digest }) => digest === ownDigest);
  return { request, addThisBrowser, erase, beginTyping, endTyping, changeContact, run, isBusy, own };
}
