// SPDX-License-Identifier: Apache-2.0
/** The banner above every page of a gateway with --demo. It says that nobody there is real, and moves the clock. If the
 * portal has a tour, the banner also names the visitor's next step. */
import { render, type VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { demo } from "words/demo";

import type { Territory } from "../data/answers";
import { ask, useAsk, usePolling } from "../data/ask";
import { post } from "../data/write";
import { t } from "../words/say";
import { Guide, isHeadsPage, POLL_MS } from "./guide";
import type { Tour } from "./samples";

const FAR_FUTURE = "9999";

const banner = document.createElement("aside");
banner.className = "demo screen";
let tour: Tour | undefined;
let town: Territory | undefined;

/** Shows the banner, with the clock of the page's territory. */
export function show(territory?: Territory): void {
  town = territory;
  draw();
}

function draw(): void {
  // The head works far down a long page, and needs the identity number there.
  const isPinned = tour && isHeadsPage();
  render(
    <>
      {!isPinned && <span>{demo.note}</span>}
      {tour && <Guide tour={tour} />}
      {town && !isPinned && <Clock key={town.territory} town={town} />}
    </>,
    banner,
  );
  if (!isPinned) return;
  Object.assign(banner.style, { position: "sticky", top: 0, zIndex: 1 });
  document.documentElement.style.scrollPaddingTop = `${banner.offsetHeight}px`;
}

async function loadTour(): Promise<void> {
  const response = await fetch("/tour.json");
  if (!response.ok) return;
  tour = await response.json();
  new MutationObserver(draw).observe(document.getElementById("page")!, { childList: true, subtree: true });
  draw();
}

const nextEvent = (it: Territory): "evening" | "morning" => (it.next_evening < it.next_morning ? "evening" : "morning");

/** The button that moves the clock to the territory's next evening or morning. */
function Clock({ town: shown }: { town: Territory }): VNode {
  const [until, setUntil] = useState("");
  const path = `territories/${shown.territory}`;
  const { value, again, take } = useAsk<Territory>(path, {}, undefined, true);
  const { now } = value ?? shown;
  usePolling(again, until || tour ? POLL_MS : undefined);
  useEffect(() => {
    if (until && now > until) location.reload();
  }, [now, until]);

  async function move(): Promise<void> {
    setUntil(FAR_FUTURE); // This hides the button before a second click.
    const current = await ask<Territory>(path, { isAgain: true }); // With an old copy, a morning would be skipped.
    const to = nextEvent(current);
    take(current);
    setUntil(current[`next_${to}`]);
    await post("demo/clock", { body: { to, territory: current.territory } });
  }
  return until ? (
    <b role="status">{t(demo.moving, { hour: now.slice(11, 19) })}</b>
  ) : (
    <button type="button" class="plain" onClick={() => move().catch(() => setUntil(""))}>
      {demo[nextEvent(value ?? shown)]}
    </button>
  );
}

document.body.prepend(banner);
loadTour().catch(() => {});
