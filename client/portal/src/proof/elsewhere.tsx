// SPDX-License-Identifier: Apache-2.0
/** Tells a family how to verify a saved proof without the portal. */
import type { VNode } from "preact";
import { check } from "words";

export const VerifyElsewhere = (): VNode => (
  <section class="prose screen">
    <h2>{check.elsewhere}</h2>
    <p>{check.elsewhere_how}</p>
    <p>
      <a href="/audit-page" download="kezek-audit.html">{check.audit_page}</a>
    </p>
    <p>
      <a href="/api/v1/cluster" download="kezek.cluster">{check.cluster_file}</a>
    </p>
    <p class="quiet">{check.elsewhere_trust}</p>
  </section>
);
