# SPDX-License-Identifier: Apache-2.0
include(raft/checked_raft.cmake)
kz_library(kz_driver
    raft/driver.c raft/driver_feed.c raft/driver_receive.c raft/driver_start.c raft/driver_step.c
    raft/driver_trail.c raft/member.c raft/membership.c raft/raft_messages.c raft/tail_cache.c
    LINKS kz_record kz_wire kz_log ${KZ_RAFT_TARGET})
kz_library(kz_lost peers/lost.c LINKS kz_record)
kz_library(kz_hashing ledger/hashing.c LINKS kz_log kz_waiting)
kz_library(kz_core
    notices.c
    clients/answers.c clients/askers.c clients/changes.c
    clients/figures.c clients/health.c clients/inflight.c clients/proposals.c
    clients/queries.c clients/reads.c clients/sessions.c clients/verdicts.c clients/watchers.c
    ledger/agreement.c ledger/applying.c ledger/bootstrap.c ledger/checkpoints.c ledger/clockwork.c ledger/extent.c
    ledger/image.c ledger/replaying.c ledger/stamping.c ledger/storing.c
    ledger/succession.c
    peers/clock.c peers/distance.c peers/links.c peers/members.c peers/peer_messages.c peers/peers.c
    peers/pins.c
    repair/repairing.c repair/scrubbing.c
    step/committed.c step/core.c step/events.c step/hellos.c
    LINKS kz_driver kz_lost kz_replies kz_statemachine kz_waiting kz_tls)
