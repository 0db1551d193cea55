// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import type { ComponentChildren } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { frame, position } from "words";

import type { Contacts, Territory } from "../data/answers";
import { asOf, useAsOf } from "../data/ask";
import { fullName, useHomeTown } from "../data/territories";
import { keepTyped, leaveFor } from "../data/typed";
import { useDemoBanner } from "../demo/load";
import { dayAndHour } from "../words/dates";
import { address, t } from "../words/say";
import { Icon } from "./icons";
import { Requests } from "./requests";
import { UpgradeNotice } from "./upgradeNotice";
import { PendingWrite } from "./writes";

const LANGUAGES = { kk: ["ҚАЗ", "Қазақша"], ru: ["РУС", "Русский"], en: ["ENG", "English"] };

interface FrameProps {
  /** The colour behind the band: pale blue without it; `turn`: it is the family's turn; `good`, `bad`: a check. */
  sky?: "turn" | "good" | "bad";
  /** What stands on the sky. It has the page's h1. */
  band: ComponentChildren;
  /** Whose department stands at the foot; without it, that of this phone's town. With null, there is none. */
  territory?: Territory | null;
  /** The fragment that a change of language keeps, if the page has removed it from the address. */
  fragment?: string;
  /** The page shows only its first request and its main facts (position/fold.tsx). */
  isFolded?: boolean;
  /** The sections below. */
  children?: ComponentChildren;
}

/** What all pages have: the head with the languages, the band, the body, the department at the foot. */
export function Frame({ sky, band, territory, fragment, isFolded, children }: FrameProps) {
  useLayoutEffect(() => {
    const colour = getComputedStyle(document.querySelector(".top")!).backgroundColor;
    document.querySelector('meta[name="theme-color"]')?.setAttribute("content", colour);
  }, [sky]);
  const home = useHomeTown(territory === undefined).value;
  const town = territory ?? home;
  useAsOf();
  useDemoBanner(town);
  return (
    <div class={sky ? `page ${sky}` : "page"}>
      {typeof document === "undefined" && (
        <p class="demo late">
          {frame.no_script} [kezek:department]
        </p>
      )}
      <header class="top">
        <a class="sign" href={`/${language}/`}>
          <svg width="34" height="16" viewBox="0 0 34 16" aria-hidden="true">
            <path stroke-width="6" d="M3 8h0M12 8h0" />
            <circle cx="26" cy="8" r="6.5" stroke-width="3" fill="var(--sun)" />
          </svg>
          {frame.name}
        </a>
        <nav class="languages" aria-label={frame.languages}>
          {Object.entries(LANGUAGES).map(([other, [short, name]]) => (
            <a
              key={other}
              href={`/${other}/`}
              lang={other}
              hreflang={other}
              title={name}
              aria-current={other === language ? "true" : undefined}
              onClick={(event) => switchTo(event, other, fragment)}
            >
              {short}
            </a>
          ))}
        </nav>
      </header>
      <main class={isFolded ? "folded" : undefined}>
        <div class="band">
          {asOf && <p class="old" role="status">{t(position.unanswered, { when: dayAndHour(asOf) })}</p>}
          {IS_STAFF_PAGE ? <UpgradeNotice /> : <Requests />}
          {band}
        </div>
        <div class="body">{children}</div>
      </main>
      <Foot town={town} />
      <PendingWrite />
    </div>
  );
}

/** Keeps page, query, fragment and what was typed. */
function switchTo(event: Event, other: string, fragment = location.hash) {
  event.preventDefault();
  keepTyped("last");
  const { pathname, search } = location;
  leaveFor(pathname.replace(/^\/\w+/, `/${other}`) + search + fragment);
}

/** The education department's name, telephone number, address and opening hours. */
export function Department({ contacts }: { contacts?: Contacts }) {
  return (
    <>
      {contacts?.department && <b>{contacts.department}</b>}
      {contacts?.phone && (
        <p>
          <a href={`tel:${contacts.phone.replace(/[^+\d]/g, "")}`}>{contacts.phone}</a>
        </p>
      )}
      {contacts?.address && <p>{address(contacts.address)}</p>}
      {contacts?.hours && <p>{contacts.hours}</p>}
    </>
  );
}

function Foot({ town }: { town?: Territory }) {
  return (
    <footer class="foot">
      {town && <p>{fullName(town.name, town.contacts)}</p>}
      <Department contacts={town?.contacts} />
      {!IS_STAFF_PAGE && (
        <p class="staff screen">
          <a href={`/${language}/delete`}>{frame.delete}</a>
        </p>
      )}
      <p class="staff screen">
        <a href={`/${language}/staff`}>{frame.staff}</a>
      </p>
    </footer>
  );
}

/** The next hour that matters: a clock and its words. */
export function NextHour({ children }: { children: ComponentChildren }) {
  return (
    <p class="next-hour">
      <Icon name="clock" size={20} />
      <span>{children}</span>
    </p>
  );
}
