# SPDX-License-Identifier: Apache-2.0
# Alarms of a Kezek cluster for Prometheus. node/PLANNING.md (/usr/share/doc/kezek/PLANNING.md) says how to use this file,
# and ALARMS.md beside it what each alarm means and what to do.
groups:
  - name: kezek
    rules:
      # Nothing can be written, or families wait in vain: somebody has to get up.
      - alert: KezekNoLeader
        expr: max by (job) (kezek_leader_id) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "No node leads, so nothing can be written"}
      - alert: KezekLate
        expr: kezek_due == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Places are not published, or families are not called, although it is time"}
      - alert: KezekClock
        expr: kezek_clock_trusted == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The clocks are not trusted, so nothing is written"}
      - alert: KezekLedgerAhead
        expr: kezek_ledger_ahead_seconds > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The clocks were ahead: until they reach the last entry, no evening or morning comes"}
      - alert: KezekDiskFull
        expr: kezek_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The disk or the ledger's map is full"}
      - alert: KezekMemoryFull
        expr: kezek_memory_full == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The state has its share of the memory, and new applications are refused"}
      - alert: KezekPortalBehind
        expr: kezek_gateway_current == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The portal does not get the newest entries"}

      # The others carry on: it has time until the morning, unless a second one comes.
      - alert: KezekDown
        expr: up{job=~"kezek.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A node or a portal does not answer"}
      - alert: KezekNotReady
        expr: kezek_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A node can not follow, or the cluster takes no writes"}
      - alert: KezekClockOff
        expr: abs(kezek_clock_off_seconds) > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A node's clock differs from most others"}
      - alert: KezekDamaged
        expr: kezek_damaged_index > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "An entry is damaged on the disk, and no other node has sent it yet"}
      - alert: KezekDiffers
        expr: kezek_digest_differs > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Two nodes got different queues from the same entries"}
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
        annotations: {summary: "The disk often takes half an election timeout to confirm a write"}
      - alert: KezekLedgerHeld
        expr: kezek_ledger_held_bytes > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Another process reads the ledger's file without an end, and the file grows"}
      - alert: KezekAskersRefused
        expr: sum by (job, instance) (increase(kezek_askers_refused_total[10m])) > 100
        labels: {severity: warning}
        annotations: {summary: "Somebody keeps asking for what their key does not allow"}
      - alert: KezekLedgerLarge
        expr: kezek_ledger_large == 1
        labels: {severity: warning}
        annotations: {summary: "Half of the entries that a ledger can hold are used"}
