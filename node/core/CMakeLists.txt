# SPDX-License-Identifier: Apache-2.0
kz_library(kz_driver
    raft/driver.c raft/driver_append_entries.c raft/driver_receive.c raft/driver_start.c raft/driver_step.c
    raft/libraft_internals.c raft/member_lookup.c raft/membership_history.c raft/raft_messages.c raft/tail_cache.c
    LINKS kz_record kz_protocol kz_log kz_raft)
kz_library(kz_replacement_hint peers/replacement_hint.c LINKS kz_record)
kz_library(kz_hashing ledger/checkpoint_merkle_roots.c LINKS kz_log kz_waiting)
kz_library(kz_core
    diagnostics.c
    clients/answers.c clients/authorization.c clients/command_checks.c clients/core_metrics.c clients/inflight.c
    clients/intake.c clients/membership_changes.c clients/membership_checks.c clients/ordering.c
    clients/preconditions.c clients/proposals.c clients/queries.c
    clients/read_access.c clients/read_requests.c clients/session_handshake.c clients/watchers.c clients/write_readiness.c
    ledger/apply.c ledger/bootstrap_and_join.c ledger/checkpoints.c ledger/digest_and_version_agreement.c
    ledger/extent.c ledger/leader_preference.c ledger/scheduled_entries.c ledger/startup_replay.c ledger/state_image.c
    ledger/confirmed_clock.c ledger/membership_events.c ledger/storage_requests.c ledger/timestamps.c
    peers/clock_skew.c peers/connection_table.c peers/disk_stall.c peers/identity_pins.c peers/membership_view.c
    peers/peer_messages.c peers/peers.c peers/progress.c peers/round_trip.c
    repair/repair.c repair/scrub.c
    step/committed_entries.c step/core.c step/events.c step/invariants.c step/peer_admission.c
    LINKS kz_driver kz_replacement_hint kz_replies kz_statemachine kz_waiting kz_crypto kz_json)
