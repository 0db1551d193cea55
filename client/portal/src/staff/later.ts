// SPDX-License-Identifier: Apache-2.0
/** The parts of the head's page that load after its first script. No command depends on them for a check. */
export { Attendance, Wishing } from "./attendance";
export { Reach } from "./reach";
export { TransferNews } from "./transferNews";
