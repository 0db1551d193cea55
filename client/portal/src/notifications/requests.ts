// SPDX-License-Identifier: Apache-2.0
/** The requests with which a family changes its contacts, and the texts for their failures. */
import { language } from "calendar";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { telling } from "words/addresses";

import type { Address, Addresses, Contact } from "../data/answers";
import { ask, NO_NOTIFIER, Problem } from "../data/ask";
import type { Child } from "../data/children";
import { findOwnDigest, register, repair, subscribe } from "../data/push";
import { forgetPushToken, pushTokenOf } from "../data/pushTokens";
import { post, useWrite } from "../data/write";

export type Requests = ReturnType<typeof useRequests>;

export function explain(error: unknown): string {
  if (!(error instanceof Problem)) return telling.wrong_push; // The browser's push service has failed.
  return error.type === NO_NOTIFIER ? telling.down : error.title;
}

export function useRequests(child: Child, answer: Addresses, onAnswer: (answer: Addresses) => void) {
  const path = `applications/${child.application}/addresses`;
  const { code } = child;
  const request = async (action: string, body: object) => onAnswer(await post(path + action, { code, body }));
  const read = async () => onAnswer(await ask(path, { code }));
  const [ownDigest, setOwnDigest] = useState<string>();
  useEffect(() => void findOwnDigest().then(setOwnDigest, () => {}), [answer]);
  const repairing = useRef<Promise<void>>(undefined);
  useLayoutEffect(() => {
    // If the repair fails, the list shows what is wrong, and the next visit tries again.
    repairing.current = repair(child, answer).then((isChanged) => (isChanged ? read() : undefined)).catch(() => {});
  }, []);

  /** A quick press can come before `ownDigest` is known. */
  const isOwn = async ({ way, digest }: Address) => way === "push" && digest === (await findOwnDigest().catch(() => undefined));
  /** Browsers ask for the PERMISSION only during a press. DEAD is a push address that this browser replaces. */
  async function addThisBrowser(permission: Promise<NotificationPermission>, dead?: Address) {
    if ((await permission) !== "granted") throw new Problem("denied", telling.denied);
    await repairing.current;
    const isOwnDead = dead !== undefined && (await isOwn(dead));
    const subscription = await subscribe(answer.push_key!, isOwnDead).catch(() => {
      throw new Problem("no_push", telling.wrong_push); // The browser's push service has failed.
    });
    const isKept = isOwnDead && (await pushTokenOf(child.application)); // The token renews it in place.
    if (dead && !isKept) await request("/erase", { number: dead.number });
    await register(child, subscription, answer.push_key!, language);
    await read();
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
      await request(contact ? "/contact" : "/contact/erase", { ...contact, seen: { contact_revision } });
      endTyping();
    } catch (problem) {
      if (problem instanceof Problem && problem.type === "changed") {
        endTyping();
        onAnswer(problem.more.now as Addresses);
      }
      throw problem;
    }
  }

  const write = useWrite();
  const own = answer.addresses.find(({ digest }) => digest === ownDigest);
  return { ...write, request, addThisBrowser, erase, beginTyping, endTyping, changeContact, own };
}
