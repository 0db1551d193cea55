# SPDX-License-Identifier: Apache-2.0
include(raft/checked_raft.cmake)
kz_library(kz_driver
    raft/driver.c raft/driver_append_entries.c raft/driver_receive.c raft/driver_start.c raft/driver_step.c
    raft/driver_terms.c raft/member.c raft/membership.c raft/raft_messages.c raft/tail_cache.c
    LINKS kz_record kz_protocol kz_log ${KZ_RAFT_TARGET})
kz_library(kz_replacement_hint peers/replacement_hint.c LINKS kz_record)
kz_library(kz_hashing ledger/checkpoint_hashing.c LINKS kz_log kz_waiting)
kz_library(kz_core
    log_events.c
    clients/answers.c clients/authorization.c clients/health.c clients/inflight.c clients/membership_changes.c
    clients/membership_checks.c clients/metrics.c clients/proposals.c clients/queries.c clients/read_requests.c
    clients/sessions.c clients/watchers.c
    ledger/apply.c ledger/bootstrap.c ledger/checkpoints.c ledger/extent.c ledger/leader_preference.c
    ledger/scheduled_entries.c ledger/startup_replay.c ledger/state_comparison.c ledger/state_image.c
    ledger/storage_requests.c ledger/timestamps.c
    peers/clock_skew.c peers/identity_pins.c peers/links.c peers/members.c peers/peer_messages.c peers/peers.c
    peers/round_trip.c
    repair/repair.c repair/scrub.c
    step/committed_entries.c step/core.c step/events.c step/peer_admission.c
    LINKS kz_driver kz_replacement_hint kz_replies kz_statemachine kz_waiting kz_crypto)
