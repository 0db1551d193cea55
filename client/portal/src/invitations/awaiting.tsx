// SPDX-License-Identifier: Apache-2.0
/** What a head sees after using a link: the wait for approval, and its outcome. It needs only the device's key. */
import { language } from "calendar";
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { awaiting as words } from "words/invitations";
import { staff } from "words/staff";

import { ask, Problem } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { keep, recall } from "../data/store";
import { Button } from "../parts/button";
import type { Actor } from "../staff/answers";
import { Digits } from "../staff/digits";
import { Alert } from "../staff/refused";
import { openSession } from "../staff/session";
import type { LinkStatus } from "./answers";

const POLL_MS = 10_000;

/** The kindergarten whose link this device used last. */
export type Invited = Pick<LinkStatus, "territory" | "kindergarten" | "name">;

export const recallInvited = (): Invited | undefined => recall<Invited>("invited");

export function keepInvited(link?: Invited): void {
  keep("invited", link && { territory: link.territory, kindergarten: link.kindergarten, name: link.name });
}

type Status = { state: "waiting"; key_hash: string } | { state: "approved" | "partly_approved"; actor: number } | { state: "closed" | "ended" };

interface AwaitingProps {
  invited: Invited;
  /** The gateway has just said that the device is waiting. That is shown if the status cannot be read. */
  wasWaiting?: boolean;
  onApproved?: () => void;
}

/** Reads the invitations before the roles, so that an approval between the two is not taken for a rejection. */
async function readStatus(kindergarten: number): Promise<Status> {
  const first = await openSession();
  if (!first) return { state: "ended" };
  const isOurs = (one: Pick<Actor, "kindergarten" | "section">): boolean => one.kindergarten === kindergarten || one.section?.parent === kindergarten;
  if (!first.actors.some(isOurs)) {
    const state = (await ask<Schemas["InvitationLinks"]>("invitations/own", { authorize: first.authorize })).links.find(isOurs)?.state;
    if (state === "waiting") return { state, key_hash: first.key.hash };
    if (state === "closed") return { state };
  }
  const actor = first.actors.find(isOurs) ?? (await openSession())?.actors.find(isOurs);
  if (!actor) return { state: "ended" };
  return { state: actor.missing_sections?.length ? "partly_approved" : "approved", actor: actor.number };
}

export function Awaiting({ invited, wasWaiting, onApproved }: AwaitingProps): JSX.Element {
  const [status, setStatus] = useState<Status>();
  const [problem, setProblem] = useState<string>();
  const isApproved = status?.state === "approved";

  useEffect(() => {
    if (isApproved) return onApproved?.();
    let isCurrent = true;
    async function poll(): Promise<void> {
      if (document.hidden) return;
      const result = await readStatus(invited.kindergarten).catch((error: unknown) => (error instanceof Problem ? error.title : staff.no_storage));
      if (!isCurrent) return;
      setProblem(typeof result === "string" ? result : undefined);
      if (typeof result !== "string") setStatus(result);
    }
    const timer = setInterval(poll, POLL_MS);
    document.addEventListener("visibilitychange", poll);
    void poll();
    return () => {
      isCurrent = false;
      clearInterval(timer);
      document.removeEventListener("visibilitychange", poll);
    };
  }, [isApproved]);

  return (
    <section class="card">
      <h2>{invited.name}</h2>
      <p role="status" class={isApproved ? "note bold forward" : "note bold"}>
        {status ? words[status.state] : problem ? wasWaiting && words.waiting : words.checking}
      </p>
      <Alert text={problem && `${problem} ${words.retrying}`} />
      {status?.state === "waiting" && (
        <>
          <p class="note">{words.may_close}</p>
          <p class="note">{words.digits}</p>
          <Digits hash={status.key_hash} />
        </>
      )}
      {status && "actor" in status && (
        <>
          <p class="note">{words.same_browser}</p>
          <Button filled href={`/${language}/staff/kindergarten#${status.actor}`}>
            {words.open}
          </Button>
        </>
      )}
    </section>
  );
}
