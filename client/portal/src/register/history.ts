// SPDX-License-Identifier: Apache-2.0
/** Keeps the tab's history in step with the import's screens.
 *
 * A screen that lies N steps from the first has N entries behind it, so the browser's back button returns one step.
 * The entry of the letters refers to the chosen file, which is read again after a reload, so the browser stores none
 * of the register's names. */

interface HistoryState {
  depth?: number;
  letters?: { territory: number; file: File };
  /** The page is reloaded because a file's codes were removed. */
  isRemoved?: boolean;
}

/** What the page shows. */
const shown: HistoryState & { onBack?: () => void } = {};
/** The depth of the current entry. */
let current = 0;
/** The page's address, which has the chosen territory, while a traversal that this module began is under way. */
let travelling: string | undefined;

const readState = (): HistoryState => history.state ?? {};

function synchronize(): void {
  const { depth, letters } = shown;
  if (travelling || depth === undefined) return;
  current = readState().depth ?? current;
  history.replaceState({ depth: current } satisfies HistoryState, "");
  if (current > depth) return travel(depth - current);
  while (current < depth) history.pushState({ depth: ++current } satisfies HistoryState, "");
  if (letters) history.replaceState({ depth, letters } satisfies HistoryState, "");
}

function travel(distance: number): void {
  travelling = location.href;
  history.go(distance);
}

function onPopState(): void {
  const [{ depth }, address, left] = [readState(), travelling, current];
  travelling = undefined;
  current = depth ?? current; // A link within the page adds an entry without a state.
  if (address) history.replaceState(history.state, "", address);
  if (address || current >= left) return synchronize();
  if (!shown.onBack) return travel(left - current); // Leaving would stop the work that is running.
  shown.depth = undefined; // The previous screen sets it.
  shown.onBack();
}

/** Records the screen that is shown. Without DEPTH, it has no entry of its own. Without ON_BACK, it cannot be left. */
export function markScreen(depth: number | undefined, onBack?: () => void): void {
  addEventListener("popstate", onPopState);
  shown.onBack = onBack;
  if (depth === undefined || depth === shown.depth) return;
  shown.depth = depth;
  synchronize();
}

/** Records that the page shows the letters of a file. Without LETTERS, it records that it does not. */
export function markLetters(letters?: HistoryState["letters"]): void {
  shown.letters = letters;
  synchronize();
}

/** Reloads the page, so that it forgets the file whose codes were removed. */
export function reloadAfterRemoval(): void {
  history.replaceState({ depth: current, isRemoved: true } satisfies HistoryState, "");
  location.reload();
}

/** Returns the file whose letters were shown when the page was reloaded, or that its codes were removed. Each reload
 * returns this once. */
export function takeReload(territory: number): { file?: File; isRemoved?: boolean } {
  const { depth, letters, isRemoved } = readState();
  const [navigation] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  history.replaceState({ depth } satisfies HistoryState, "");
  // A link to the same address keeps the entry too, but asks for a new start.
  return letters?.territory === territory && navigation?.type === "reload" ? { file: letters.file } : { isRemoved };
}
