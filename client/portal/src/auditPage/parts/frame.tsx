// SPDX-License-Identifier: Apache-2.0
/** The frame of every screen: the languages, the coloured band with the heading, and the version. */
import { type ComponentChildren, createContext } from "preact";
import { useContext, useLayoutEffect, useRef } from "preact/hooks";

import { Icon } from "../../parts/icons";
import { ISO_DATE } from "../format";
import { type Language, language, words } from "../language";

/** The bundler defines it. */
declare const VERSION: string;
export const version = VERSION;

const LANGUAGES: [Language, string, string][] = [
  ["kk", "ҚАЗ", "Қазақша"],
  ["ru", "РУС", "Русский"],
  ["en", "ENG", "English"],
];
const ICONS = { good: "check", turn: "help", bad: "cross" } as const;

export const SwitchLanguage = createContext<(language: Language) => void>(() => {});

interface FrameProps {
  /** The colour of the band: green, yellow or red. It is pale blue without a verdict. */
  sky?: keyof typeof ICONS;
  title: string;
  subtitle?: string;
  band: ComponentChildren;
  children?: ComponentChildren;
}

export function Frame({ sky, title, subtitle, band, children }: FrameProps) {
  const switchTo = useContext(SwitchLanguage);
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    heading.current?.focus();
    scrollTo(0, 0);
  }, [sky]);
  return (
    <div class={`page ${sky ?? ""}`}>
      <header class="top screen">
        <span class="sign">{words.frame.name}</span>
        <nav class="switch" aria-label={words.frame.languages}>
          {LANGUAGES.map(([code, short, name]) => (
            <button type="button" class="plain" lang={code} title={name} aria-current={code === language} onClick={() => switchTo(code)}>
              {short}
            </button>
          ))}
        </nav>
      </header>
      <main>
        <div class="band stack">
          <h1 ref={heading} tabIndex={-1}>
            {sky && <Icon name={ICONS[sky]} size={36} />}
            <span>
              {title.split(ISO_DATE).map((part, i) => (i % 2 ? <span class="whole">{part}</span> : part))}
              {subtitle && <small>{subtitle}</small>}
            </span>
          </h1>
          {band}
        </div>
        <div class="body">{children}</div>
      </main>
      <footer class="foot quiet screen">
        {words.audit_page.version}: {version}
      </footer>
    </div>
  );
}
