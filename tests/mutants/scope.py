# SPDX-License-Identifier: Apache-2.0
"""The functions on which G1, G2, G8 and G9 rest, by area. Timers, pacing, rate limits and messages are left out.

Each file lists the functions that are mutated, or after "except" those that are not. An empty list means all of them.
The area "storage" also has every sync in the product.
"""

AREAS = {
    "raft": {
        "node/core/raft/driver.c": """except timeout_deadline kz_driver_tick kz_driver_postpone_election
            kz_driver_set_round_trips kz_driver_deadline""",
        "node/core/raft/driver_append_entries.c": "end_of_run send_entries matches_own_log kz_driver_loaded",
        "node/core/raft/driver_receive.c": "",
        "node/core/raft/driver_start.c": "adopt_log make_entries starting_vote start_libraft",
        "node/core/raft/driver_step.c": "",
        "node/core/raft/libraft_internals.c": "except kz_libraft_destroy",
        "node/core/raft/member_lookup.c": "kz_member_find kz_member_votes kz_member_voters kz_member_is_key",
        "node/core/raft/membership_history.c": "except kz_memberships_finish",
        "node/core/raft/tail_cache.c": "",
    },
    "reads": {
        "node/core/clients/answers.c": "except kz_answer_add_cause answer_with_cause",
        "node/core/clients/command_checks.c": "decide decide_new",
        "node/core/clients/membership_changes.c": "is_settled evaluate",
        "node/core/clients/membership_checks.c": "check_signed count_others check_majority",
        "node/core/clients/ordering.c": "",
        "node/core/clients/preconditions.c": "kz_preconditions_are_pending kz_preconditions_hold is_in_flight",
        "node/core/clients/proposals.c": "is_confirmed process_deferred kz_proposals_run",
        "node/core/clients/read_requests.c": "except kz_reads_finish add is_late",
        "node/core/ledger/storage_requests.c": "kz_storage_write kz_storage_on_stored kz_storage_on_failed",
        "node/core/peers/connection_table.c": "kz_links_end_step",
        "node/core/peers/membership_view.c": "kz_core_members",
        "node/core/step/committed_entries.c": "",
        "node/core/step/core.c": "request_vote_write end_step",
        "node/core/step/events.c": "on_pair on_stored",
    },
    "storage": {
        "log/append.c": """update_term_index update_high_water_mark refuse_poisoned poisons kz_log_end_change
            apply_write append_to_lmdb append_to_wal confirm_record store kz_log_append kz_log_flush_wal""",
        "log/files/identity_and_vote_file.c": "",
        "log/files/wal_and_mark_io.c": "clear kz_wal_file_open kz_wal_file_sync",
        "log/ledger/wal.c": "",
        "node/shell/disk/ledger_writer.c": "report_write on_written append write_group",
        "node/shell/disk/vote_writer.c": "",
    },
    "recovery": {
        "log/file_checks.c": "",
        "log/log.c": "read_wal refuse_unreadable recover load",
        "node/core/repair/repair.c": "take_content has_same_copy count_responses choose_copy was_never_committed",
        "node/core/step/peer_admission.c": """kz_peer_admission_reported_durable record_acknowledgements
            may_supply_ledger check_own_incarnation majority_reports_rollback on_rollback_reported""",
    },
    "checkpoints": {
        "client/audit/verification/checkpoint_checks.c": "compare kz_checkpoint_checks_take",
        "client/replay/proof/chain_of_signers.c": "",
        "client/replay/proof/checkpoint_preview.c": "",
        "client/replay/proof/checkpoint_verifier.c": """except kz_checkpoint_verifier_create
            kz_checkpoint_verifier_destroy kz_verifier_report_root_mismatch""",
        "client/replay/proof/signed_checkpoint.c": "verify_node verify_all kz_signed_checkpoint_check",
        "client/replay/proof/signers.c": "except kz_signers_explain",
        "log/state_digest_tracker.c": """kz_digests_is_point kz_digests_fields_of kz_digests_check
            kz_digest_values_have_same_range kz_digest_values_equal""",
        "node/core/ledger/checkpoint_merkle_roots.c": "",
        "node/core/ledger/checkpoints.c": "",
        "node/core/ledger/digest_and_version_agreement.c": """hashes_in_entry verify_hashes verify_entry
            kz_agreement_applied kz_agreement_on_hashed kz_agreement_on_report count_reports majority_of
            kz_agreement_evaluate report_to kz_agreement_run kz_agreement_due""",
    },
    "audit": {
        "client/audit/verification/signature_verification.c": """take_share check_shares compare_keys
            kz_signatures_find_bad""",
        "client/audit/verification/signed_part.c": "",
        "client/audit/verification/verdict.c": "kz_verdict_allows kz_verdict_has_tail",
        "client/audit/verification/verification.c": """check_signature check_checkpoints check_membership check_step
            check_signed_part find_intact""",
    },
    "gateway": {
        "client/services/gateway/api/call/access.c": "except refuse_role",
        "client/services/gateway/api/call/authentication.c": "",
        "client/services/shared/requests/jws.c": "matches_request matches_body check_parts kz_jws_check",
    },
    "rights": {
        "node/core/clients/authorization.c": "except deny kz_authorization_refused counter_of kz_quota_count "
                                             "kz_quota_wait_ms",
        "node/core/clients/command_checks.c": "find_denial",
        "node/core/clients/inflight.c": "kz_inflight_excludes kz_inflight_replaces_code",
        "node/core/clients/intake.c": "",
        "node/core/clients/read_access.c": "",
        "node/core/clients/session_handshake.c": "kz_sessions_admit_watch refresh_principal",
        "node/core/peers/identity_pins.c": "kz_durable_has_regressed kz_pins_match",
        "node/core/step/events.c": "on_peer_frame on_client_frame",
        "node/core/step/peer_admission.c": "is_same_cluster names_key is_admitted check_no_rollback may_admit",
        "node/shell/signature_pool.c": "verify_command verify_commands",
        "statemachine/rules/entry_authorization.c": "except refuse_actor",
    },
}
