/* SPDX-License-Identifier: Apache-2.0 */
/* Safeguards for the standard streams. The main() of each program that opens ledgers calls one of
 * these functions first and the other last.
 *
 * If the parent process left a standard stream closed, the next file that is opened gets its
 * descriptor. Output to that stream would then overwrite the file, which may be the ledger.
 */
#ifndef KZ_FILES_STANDARD_STREAMS_H
#define KZ_FILES_STANDARD_STREAMS_H

/* Opens /dev/null in place of standard input, output or error if it is closed. Call this before any
 * other file is opened. The process exits with 1 if it fails. */
void kz_streams_ensure_open(void);

/* Flushes standard output, and returns the program's exit code, which is normally CODE.
 *
 * Some output may have been lost, for example on a full disk. The program must then not report
 * success, or the incomplete output would be taken as complete. In that case, the function prints
 * an error that begins with PROGRAM, and returns 1 if CODE is 0.
 */
int kz_streams_finish(const char *program, int code);

#endif
