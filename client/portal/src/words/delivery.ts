// SPDX-License-Identifier: Apache-2.0
/** The sentence that says what became of the last notification to an address, for families and staff alike. */
import titles from "titles";
import { delivery } from "words/addresses";

import type { Delivery } from "../data/answers";
import { nearTime } from "./dates";
import { t } from "./say";

/** UNCONFIRMED is the sentence for an address whose confirmation link was sent but not opened. */
export function deliveryOf({ confirmed, notification, outcome, told_at }: Delivery, now: string, unconfirmed: string) {
  if (!confirmed) {
    if (outcome === "failed") return delivery.link_failed;
    return outcome === "trying" ? delivery.link_trying : unconfirmed;
  }
  if (notification === null || notification === "confirm") return outcome === "failed" ? delivery.unreachable : delivery.none;
  const what = titles[notification] ?? delivery.news;
  if (outcome === "told" && told_at) return t(delivery.told, { what, when: nearTime(told_at, now) });
  return t(outcome === "failed" ? delivery.failed : delivery.trying, { what });
}
