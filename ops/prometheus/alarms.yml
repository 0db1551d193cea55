# SPDX-License-Identifier: Apache-2.0
# Prometheus alert rules for a Kezek cluster. /usr/share/doc/kezek/docs/operating/monitoring.md explains how to use this
# file, what each alert means, and what to do.
groups:
  - name: kezek
    rules:
      # Critical: writes are refused, or families are waiting in vain. Act at once, even at night.
      - alert: KezekNoLeader
        expr: max by (job) (kezek_leader_id) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The cluster has no leader and accepts no writes"}
      - alert: KezekLate
        expr: kezek_due == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Publishing places or calling families is overdue"}
      - alert: KezekClock
        expr: kezek_clock_trusted == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The nodes' clocks are not trusted, so the cluster accepts no writes"}
      - alert: KezekLedgerAhead
        expr: kezek_ledger_ahead_seconds > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The last entry is ahead of the clocks, which delays publications and calls"}
      - alert: KezekDiskFull
        expr: kezek_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The disk is full, or the ledger has reached map-size"}
      - alert: KezekMemoryFull
        expr: kezek_memory_full == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The state machine has reached its memory limit, so new applications are refused"}
      - alert: KezekPortalBehind
        expr: kezek_gateway_current == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The gateway is not receiving the newest entries"}

      # Warning: the other nodes keep working. This can wait until the morning, unless a second node is affected.
      - alert: KezekDown
        expr: up{job=~"kezek.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A node or a gateway does not respond"}
      - alert: KezekNotReady
        expr: kezek_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A node cannot keep up, or the cluster accepts no writes"}
      - alert: KezekClockOff
        expr: abs(kezek_clock_off_seconds) > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A node's clock differs from those of most other nodes"}
      - alert: KezekDamaged
        expr: kezek_damaged_index > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "An entry is corrupted on disk, and no other node has supplied a good copy yet"}
      - alert: KezekDiffers
        expr: kezek_digest_differs > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Two nodes computed different states from the same entries"}
      - alert: KezekDiskErrors
        expr: increase(kezek_append_failures_total[30m]) > 0 or increase(kezek_load_failures_total[30m]) > 0
          or increase(kezek_gateway_disk_errors_total[30m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Reads, writes or syncs of the ledger have failed"}
      - alert: KezekDiskFailedEarlier
        expr: kezek_disk_failed_before_start == 1
        labels: {severity: warning}
        annotations: {summary: "A disk failure stopped the node, or affected its state image"}
      - alert: KezekSlowDisk
        expr: increase(kezek_slow_syncs_total[10m]) > 10
        labels: {severity: warning}
        annotations: {summary: "Disk syncs often take half the election timeout or longer"}
      - alert: KezekLedgerHeld
        expr: kezek_ledger_held_bytes > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Another process keeps a read transaction open, so the ledger's file keeps growing"}
      - alert: KezekAskersRefused
        expr: sum by (job, instance) (increase(kezek_askers_refused_total[10m])) > 100
        labels: {severity: warning}
        annotations: {summary: "Many client requests are failing authentication or authorization"}
      - alert: KezekLedgerLarge
        expr: kezek_ledger_large == 1
        labels: {severity: warning}
        annotations: {summary: "The ledger has used half of its maximum number of entries"}
