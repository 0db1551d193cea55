// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from "preact/hooks";
import { demo } from "words";

import type { Territory } from "../data/answers";
import { ask } from "../data/ask";
import { useConfig } from "../data/config";
import { t } from "../words/say";

const SECOND_MS = 1000;

/** On top of a demonstration's pages: that nobody there is real, and the way to the next hour that matters. */
export function Demo({ town }: { town?: Territory }) {
  const isDemo = useConfig()?.demo;
  const [until, setUntil] = useState("");
  const [now, setNow] = useState("");

  useEffect(() => {
    if (!until || !town) return;
    const timer = setInterval(async () => {
      // The nodes start again, so some of these are not answered.
      const time = (await ask<Territory>(`territories/${town.territory}`).catch(() => undefined))?.now;
      if (time) setNow(time);
      if (time && time > until) location.reload();
    }, SECOND_MS);
    return () => clearInterval(timer);
  }, [until]);

  if (!isDemo || !town) return null;
  const to = town.next_evening < town.next_morning ? "evening" : "morning";
  const move = async () => {
    setNow(town.now);
    setUntil(to === "evening" ? town.next_evening : town.next_morning);
    await ask("demo/clock", { body: { to, territory: town.territory } }).catch(() => setUntil(""));
  };
  return (
    <aside class="demo screen">
      <span>{demo.note}</span>
      {until ? (
        <b role="status">{t(demo.moving, { hour: now.slice(11, 19) })}</b>
      ) : (
        <button type="button" class="plain" onClick={move}>
          {demo[to]}
        </button>
      )}
    </aside>
  );
}
