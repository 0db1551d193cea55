// SPDX-License-Identifier: Apache-2.0
/** What the forms of the acts get, and what they leave behind. */
import type { Application, Contact, Contacts, Settings } from "../data/answers";
import type { Schemas } from "../data/schemas";
import type { Actor } from "../staff/answers";
import type { Session } from "../staff/session";
import type { Writing } from "../staff/writing";
import type { Mark } from "./evidence";
import type { Places } from "./places";

/** A reason that was given for an act. Its entry follows the index `after`. */
export interface GivenReason {
  after: number;
  quiet: boolean;
}

/** What is printed after an act: a new code for the family, the mark of a paper for the department. */
export interface Printed {
  application: number;
  code?: string;
  /** The code replaces one that no longer works. */
  isReplaced?: boolean;
  mark?: Mark;
  /** The marks of earlier acts on the same application, newest first. */
  earlierMarks?: Mark[];
  /** What came of it, in words. */
  became?: string;
  /** Replaces "Written into the ledger". */
  outcome?: string;
  /** The family gets a slip even without a new code. */
  isForFamily?: boolean;
  /** A name and a telephone number were saved, so the slip says who sees them. */
  hasContact?: boolean;
  /** The act wrote the application's list of wishes. */
  hasList?: boolean;
  /** The identity number by which the application was found is no longer its child's. */
  isIdentified?: boolean;
  /** What came with a new application and is not written yet. */
  unsentList?: number[];
  unsentContact?: Contact;
  /** The reasons for acts that were written while the notifier was unavailable. */
  unsentReasons?: Schemas["NewDecision"][];
  /** The desk checks that it counts. */
  givenReason?: GivenReason;
  /** The family gets no notification of the act, or a late one. */
  mustInform?: boolean;
  /** The application is new, so a parent signs the consent. */
  needsConsent?: boolean;
  /** All slips have been sent to the printer. */
  isPrinted?: boolean;
}

export interface FormProps {
  application: Application;
  /** The child's identity number, if the application was found by it. */
  iin?: string;
  /** The child's day of birth, or its year. */
  born: string;
  session: Session;
  actor: Actor;
  town?: string;
  settings?: Settings;
  contacts?: Contacts;
  kindergartens: Places;
  /** Both are false until it is known whether the town has a notifier. */
  hasNotifier: boolean;
  lacksNotifier: boolean;
  writing: Writing;
  onDone: (printed: Printed) => void;
  /** Closes the form, and reads the application again. */
  onClose: () => void;
  /** Reads the application again, and keeps the form open. */
  onChanged: () => void;
}
