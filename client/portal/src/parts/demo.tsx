// SPDX-License-Identifier: Apache-2.0
import { useEffect, useState } from "preact/hooks";
import { demo } from "words";

import type { Territory } from "../data/answers";
import { ask } from "../data/ask";
import { useConfig } from "../data/config";
import { t } from "../words/say";

const SECOND_MS = 1000;

/** The banner of a demonstration, which says that nobody there is real. */
export function Demo({ town }: { town?: Territory }) {
  if (!useConfig()?.demo) return null;
  return (
    <aside class="demo screen">
      <span>{demo.note}</span>
      {town && <Clock town={town} />}
    </aside>
  );
}

/** The button that moves the clock to TOWN's next evening or morning. */
function Clock({ town }: { town: Territory }) {
  const [until, setUntil] = useState("");
  const [now, setNow] = useState("");

  useEffect(() => {
    if (!until) return;
    const timer = setInterval(async () => {
      // The nodes start again, so some of these are not answered.
      const time = (await ask<Territory>(`territories/${town.territory}`).catch(() => undefined))?.now;
      if (time) setNow(time);
      if (time && time > until) location.reload();
    }, SECOND_MS);
    return () => clearInterval(timer);
  }, [until]);

  const to = town.next_evening < town.next_morning ? "evening" : "morning";
  const move = async () => {
    setNow(town.now);
    setUntil(to === "evening" ? town.next_evening : town.next_morning);
    await ask("demo/clock", { body: { to, territory: town.territory } }).catch(() => setUntil(""));
  };
  return until ? (
    <b role="status">{t(demo.moving, { hour: now.slice(11, 19) })}</b>
  ) : (
    <button type="button" class="plain" onClick={move}>
      {to === "evening" ? demo.evening : demo.morning}
    </button>
  );
}
