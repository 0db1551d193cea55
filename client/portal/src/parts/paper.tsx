// SPDX-License-Identifier: Apache-2.0
/** Prints letters and slips that are never shown on the screen. */
import { type ComponentChildren, render } from "preact";

/** Prints CONTENT, and nothing of the page itself. */
export function printAlone(content: ComponentChildren): void {
  const paper = document.createElement("div");
  paper.className = "letters";
  document.getElementById("page")!.before(paper);
  render(<>{content}</>, paper);
  addEventListener("afterprint", () => paper.remove(), { once: true });
  print();
}
