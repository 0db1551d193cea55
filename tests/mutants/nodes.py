# SPDX-License-Identifier: Apache-2.0
"""Bugs of a node that the simulation has to find: what each is, and the pieces that change, from and to in turn."""

MUTANTS = [
    ("ack-before-sync: what is only ordered to be written counts as durable",
     "    kz_storage_begin_step(core);\n",
     """    if (core->phase == KZ_RUNNING) {
        const struct kz_event early = {.type = KZ_EVENT_STORED, .ticket = core->storage.last_ticket};
        kz_events_add(core, &early);
    }
    kz_storage_begin_step(core);
"""),
    ("vote-lost: the term is made durable, and not whom it voted for",
     "core->vote = *vote;", "core->vote = *vote;\n    core->vote.voted_for = 0;"),
    ("bad-entry-dropped: a damaged entry at the end is taken for a torn write",
     "    if (status == KZ_OK && !log->read_only) status = try_to_write(log, error);\n",
     """    if (status == KZ_OK && !log->read_only) status = try_to_write(log, error);
    while (status == KZ_OK && !log->read_only && log->head.last_index > log->head.applied_index) {
        struct kz_batch *batch = NULL;
        uint64_t last = log->head.last_index;
        if (kz_log_read(log, last, 1, KZ_RECORD_SIZE_MAX, &batch, error) == KZ_OK) {
            kz_batch_release(batch);
            break;
        }
        status = kz_log_append(log, &(struct kz_log_write){.drop_from = last}, error);
    }
"""),
    ("unreadable-is-end: a failed read of the write-ahead log is taken for its end",
     "if (status == KZ_NOT_FOUND || status == KZ_IO) return status;",
     "if (status == KZ_NOT_FOUND || status == KZ_IO) return KZ_NOT_FOUND;"),
    ("record-not-synced: a record of the write-ahead log is acknowledged without a sync",
     "    if (status == KZ_OK) status = kz_wal_file_sync(&wal->file, error);\n", ""),
    ("two-transactions: entries and head are committed one after the other",
     "    return kz_blocks_append(transaction, head, write->results, write->result_count);\n",
     """    status = kz_blocks_append(transaction, head, write->results, write->result_count);
    if (status == KZ_OK) status = kz_transaction_commit(&change->transaction);
    if (status == KZ_OK)
        status = kz_transaction_begin_write(change->log->store, 0, change->transaction.error,
                                            &change->transaction);
    return status;
"""),
    ("commit-goes-back: libraft's commit index is believed when it falls",
     "if (raft_commit_index(driver->raft) <= driver->commit) return;", ""),
    ("stale-read: a leader answers reads without asking whether it still is one",
     "return core->role != KZ_LEADER || read->round <= core->reads.confirmed;", "return true;"),
    ("request-forgotten: request ids are remembered for an hour",
     "return now - request->time <= RETENTION_MS;", "return now - request->time <= KZ_MS_PER_DAY / 24;"),
    ("empty-disk-votes: an emptied disk is taken in under its old id",
     "if (pinned != NULL && memcmp(pinned->incarnation, hello->incarnation, KZ_ID_SIZE) != 0)",
     "if (pinned != NULL && memcmp(pinned->incarnation, hello->incarnation, KZ_ID_SIZE) != 0 && !hello->state.empty)",
     "if (memcmp(hello->known, core->identity.incarnation, KZ_ID_SIZE) == 0) return;", "return;"),
    ("old-copy-votes: an old copy of a whole directory is taken in",
     "if (!kz_durable_has_regressed(now, &reported)) return true;", "return true;"),
    ("reordered-link: messages are heard in whatever order they come, and late ones are believed",
     "if (frame->tag != link->last_sequence + 1) {", "if (false) {",
     "if (result->rejected == 0 || result->term != driver->led_term) return;", "return;",
     "if (raft_state(driver->raft) != RAFT_CANDIDATE) return false;", "return true;"),
    ("year-ahead: a leader stamps by its own clock alone",
     "if (leader == 0) return KZ_REASON_NONE;", "return KZ_REASON_NONE;"),
    ("step-believed: a forward step of all clocks takes effect at once",
     "core->clock.own.held_ms = origin - clock->origin_ms;", "core->clock.own.held_ms = 0;"),
    ("impatient: an election takes the same time, however far the nodes are",
     "uint64_t needed_ms = KZ_ELECTION_TRIPS * trip_ms;", "uint64_t needed_ms = 0 * trip_ms;"),
    ("stalled-leader-stays: a node whose disk is stalled keeps taking part in Raft",
     "driver->is_suspended = is_suspended;", "driver->is_suspended = false;"),
    ("sends-before-vote: messages leave before the vote that they depend on is durable",
     "kz_links_end_step(&core->links, holds_output);", "kz_links_end_step(&core->links, false);"),
    ("anybody-signs: a signature may be by any key, and not by the actor's alone",
     "return memcmp(hash, actor->key_hash, KZ_HASH_SIZE) == 0;", "return actor->number > 0;"),
    ("signature-unread: the actor's key is enough, whatever it signed",
     "return checked == KZ_CHECK_VALID ? allowed : deny(KZ_REASON_SIGNATURE);", "return allowed;"),
    ("code-unread: a portal acts for a family without its code",
     "return kz_sha256_is_equal(hash, secret, KZ_ID_SIZE) ? allowed : deny(KZ_REASON_CODE);", "return allowed;"),
    ("signs-at-once: a node signs its checkpoint before a majority has the same",
     "if (comparison->agreed && kz_checkpoints_sign(core, own))", "if (kz_checkpoints_sign(core, own))"),
    ("signature-unseen: a leader takes whatever its peers send for a signature",
     "if (!core->options.is_signed(member->key, text, size, signature)) continue;", ""),
    ("watch-skips: a watch that resumes loses the entry after its last one",
     "        link->watch.next++;\n", "        link->watch.next += 2;\n"),
    ("watch-repeats: a watch gets the last entry of a long message again",
     "link->watch.next += entries.count;", "link->watch.next += entries.count - (entries.count > 1);"),
    ("watch-uncommitted: a watch gets entries as soon as they are stored",
     "while (link->watch.next <= core->applied && ",
     "while (core->driver != NULL && link->watch.next <= kz_driver_stored_index(core->driver) && ",
     "if (batch == NULL || !kz_storage_result_of(core, next, &result)) return 0;",
     "if (batch == NULL || (next <= core->applied && !kz_storage_result_of(core, next, &result))) return 0;",
     "uint64_t to = core->applied + 1 - batch->first_index;",
     "uint64_t to = kz_driver_stored_index(core->driver) + 1 - batch->first_index;",
     "            break;\n        if (!kz_entries_add(",
     "            result = KZ_RESULT_OK;\n        if (!kz_entries_add("),
    ("watch-stalls: a watch never continues after entries from the disk",
     "    link->watch.load = 0;\n    if (batch == NULL || results", "    if (batch == NULL || results"),
    ("watch-false-rollback: a node that lags tells a watch that the ledger ends",
     "if (link->watch.has_next && !link->watch.is_node_up_to_date) {", "if (false) {"),
    ("no-wait-after-boot: a clock that is not synchronized is trusted at once",
     "    if (record->expects_synchronization)\n", "    if (false)\n"),
    ("boot-backdates: a leader that waits after a boot writes with the last entry's time",
     "reading != NULL && lacks_time(core, reading);", "false;",
     "held > 0 && !kz_clock_agrees(clock, core->now_ms, members, leader, KZ_AGREE_BOOTED);", "false;"),
    ("boot-waits-longer: the wait after a boot lasts more than three minutes",
     "#define BOOT_WAIT_MS 180000", "#define BOOT_WAIT_MS 190000"),
    ("leap-unconfirmed: clocks that are not synchronized may leap by days",
     "members, leader, KZ_AGREE_SYNCHRONIZED)", "members, leader, KZ_AGREE_TIME)"),
    ("accept-keeps-hold: `clock accept` appends an entry without the held step",
     ".time = kz_timestamps_time(core) + held_ms,", ".time = kz_timestamps_time(core),"),
    ("two-changes: a membership change is appended while another is uncommitted",
     "if (kz_driver_membership_index(core->driver) > kz_driver_committed(core->driver))", "if (false)"),
    ("slow-leader-stays: a leader with a slow disk never hands over",
     "if (core->own.disk_slow && kz_disk_stall_is_outpaced(core, core->own.disk_ms))", "if (false)"),
    ("slice-too-late: a queue that changes between two slices is copied afterwards",
     "kz_machine_observe_queues(machine, copy_before_change, copier);", "(void)copy_before_change;"),
]

ON_FILES = ("ack-before-sync", "two-transactions")
"""These are found on real files too (tests/cluster/storage.py)."""

FILES = [
    ("record-forgotten: a damaged last record of the journal is taken for an interrupted one",
     "if (log->wal.count < durable_count)", "if (false)"),
]
"""These are found there alone: the simulation has files of its own."""
