/* SPDX-License-Identifier: Apache-2.0 */
/* The authors of two streams (stream.h), which compete for the same subjects. An author reads the
 * committed state, and often makes a command depend on the revision that it read. Other commands
 * give the leader a reason to defer or refuse them, or count against the limit of refusals.
 *
 * Invariants:
 * 1. When a command with a revision is applied, its subject has what the author saw. The check
 *    compares the fields themselves, so it also finds a field that the revision omits.
 * 2. No entry is authorized by a family code that an earlier entry replaced.
 * 3. A command is refused for its revision or code only if that was wrong at some time. */
#ifndef KZ_TEST_AUTHORS_H
#define KZ_TEST_AUTHORS_H

#include "tests/simulation/checks.h"
#include "tests/simulation/stream.h"

#define KZ_AUTHORS 2

/* What an author saw of a subject. The fields of other kinds of subject are zero. */
struct kz_seen_subject {
    uint64_t counter; /* From the details, or the policy's `unused_limit`. */
    uint8_t halted;
    uint64_t bulletin;
    uint64_t referral;
    uint64_t transfer;
    uint8_t secret[KZ_ID_SIZE];
};

struct kz_sim_author {
    struct kz_stream stream;
    uint32_t backlog; /* How many commands it has yet to write. */
    /* These have one element for each command of the stream. */
    struct kz_seen_subject seen[KZ_STREAM_COMMANDS_MAX];
    char details[KZ_STREAM_COMMANDS_MAX][32];
};

struct kz_sim_authors {
    const struct kz_checks *checks;
    const struct kz_families *families;
    struct kz_sim_author all[KZ_AUTHORS];
    uint64_t application; /* The application that both act on, or 0 if there is none yet. */
    uint64_t read_index;  /* The last entry after which they looked for a due grant. */
};

void kz_authors_init(struct kz_sim_authors *authors, const struct kz_checks *checks,
                     const struct kz_families *families);
void kz_authors_finish(struct kz_sim_authors *authors);

/* Makes each author write COUNT more commands in the next milliseconds. */
void kz_authors_write(struct kz_sim_authors *authors, uint64_t count);

/* Simulates one millisecond. Draws no random number before the first kz_authors_write(). */
void kz_authors_run(struct kz_sim_authors *authors);

/* Checks the committed ENTRY, before the replay applies it. */
void kz_authors_on_entry(struct kz_sim_authors *authors, uint64_t index,
                         const struct kz_entry *entry);

/* Returns a stream that has an unsettled command, or NULL. */
const struct kz_stream *kz_authors_find_unsettled(const struct kz_sim_authors *authors);

#endif
