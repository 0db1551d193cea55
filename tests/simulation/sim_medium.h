/* SPDX-License-Identifier: Apache-2.0 */
/* The contents of a simulated medium, for sim_store.c and sim_progress.c only. */
#ifndef KZ_TEST_SIM_MEDIUM_H
#define KZ_TEST_SIM_MEDIUM_H

#include "log/files/wal_and_mark_io.h"
#include "tests/simulation/sim_store.h"

#define JOURNAL_SIZE 32768 /* some records, so that LMDB's turn comes often */

struct row {
    uint64_t key;
    uint32_t size;
    uint8_t *bytes;
};

struct table {
    struct row *rows; /* in order of key */
    uint32_t count;
    uint32_t capacity;
    uint32_t found; /* the row found last, for kz_store_table_next() */
};

/* What takes one change of a transaction back: ROW was removed or replaced (put it back), or added
 * (its bytes are NULL: remove the row of that key). */
struct undo {
    enum kz_store_table_id table;
    struct row row;
};

/* A flipped bit, and what its row is as long as nobody wrote it anew. */
struct damage {
    enum kz_store_table_id table;
    uint64_t key;
    uint32_t bit;
    const uint8_t *bytes;
    uint8_t rotten; /* the byte that it made */
};

/* The files of log/files/wal_and_mark_io.h. */
struct kz_sim_files {
    struct kz_high_water_mark reached;
    bool has_journal;
    uint8_t journal[JOURNAL_SIZE];
};

struct kz_sim_medium {
    struct kz_sim_medium *next;
    struct damage damages[KZ_SIM_DAMAGES_MAX];
    unsigned damage_count;
    struct table tables[KZ_STORE_TABLE_END];
    struct undo *undo;
    uint32_t undo_count;
    uint32_t undo_capacity;
    uint64_t transactions; /* committed */
    unsigned commits_left;
    bool power_goes;
    bool is_dark; /* the power went in a write of the journal */
    bool full;
    bool fails_next;
    bool reaches_disk;
    bool writing;
    unsigned failing_read; /* counts down to the read that fails; 0: none does */
    bool has_failed_read;
    struct kz_sim_files files;  /* as processes see them */
    struct kz_sim_files synced; /* as a power cut leaves them */
    unsigned note_count;        /* writes of `reached` */
    int number;
    char directory[32];
    char path[48];
};

/* Returns: the medium with this number, or NULL. */
struct kz_sim_medium *kz_sim_medium_by_number(int number);

/* Returns: the medium with this directory, which must exist. */
struct kz_sim_medium *kz_sim_medium_by_directory(const char *directory);

/* Counts a read. Returns: KZ_IO if it is the one that fails. */
enum kz_status kz_sim_medium_count_read(struct kz_sim_medium *medium, struct kz_error *error);

#endif
