/* SPDX-License-Identifier: Apache-2.0 */
/* The format of the file `witnesses` in a gateway's data directory. With it, a gateway that
 * restarts still serves the last cosignatures, and still knows which witnesses are silent, report
 * a fork or must not be asked yet. Losing the file does no other harm.
 *
 *   kezek witnesses v1
 *   <public key, hex> <silent since> <cosigned size> <cosigned time> <1 for a fork, otherwise 0>
 *   <empty line>
 *   <the published note>
 *
 * There is one line for each witness, and times are in seconds since 1970. After a response with
 * Retry-After, the line has the time of the retry as a sixth field.
 */
#ifndef KZ_WITNESS_STATE_FILE_H
#define KZ_WITNESS_STATE_FILE_H

#include "client/services/gateway/witness/witness.h"

#define KZ_WITNESS_STATE_FILE_SIZE (32 + KZ_WITNESSES_MAX * 153 + KZ_WITNESSED_NOTE_SIZE)

/* Formats the state of COUNT WITNESSES and the zero-terminated NOTE. Returns the text's size. */
size_t kz_witness_state_file_format(const struct kz_witness *witnesses, unsigned count,
                                    const char *note, char out[static KZ_WITNESS_STATE_FILE_SIZE]);

/* Parses the SIZE bytes at TEXT, and restores the state of those among the COUNT WITNESSES that it
 * lists. OUT_PUBLISHED receives the note with only their valid cosignatures.
 * Errors: KZ_MALFORMED; KZ_MISMATCH if the note's origin is not ORIGIN. Nothing is changed then. */
enum kz_status kz_witness_state_file_parse(const char *text, size_t size, const char *origin,
                                           struct kz_witness *witnesses, unsigned count,
                                           struct kz_witnessed_checkpoint *out_published);

#endif
