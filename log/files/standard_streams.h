/* SPDX-License-Identifier: Apache-2.0 */
/* The standard streams of a program that opens ledgers: its main() begins and ends with these.
 *
 * Where a parent left a stream closed, the next file that is opened gets its number, and a message
 * that is written to the stream goes into that file, which may be the ledger's. */
#ifndef KZ_FILES_STANDARD_STREAMS_H
#define KZ_FILES_STANDARD_STREAMS_H

/* Opens /dev/null for each of standard input, output and error that is closed. To be called before
 * anything else is opened. Ends the process with 1 when it can not. */
void kz_streams_hold(void);

/* Writes what is left of standard output. When not all could be written (a full disk, say), the
 * reader would take a part for the whole: then it says so on standard error, as PROGRAM. Returns:
 * the exit code, which is CODE, or 1 in the place of 0. */
int kz_streams_finish(const char *program, int code);

#endif
