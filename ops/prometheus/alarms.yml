# SPDX-License-Identifier: Apache-2.0
# Prometheus alert rules for a Kezek cluster. /usr/share/doc/kezek/docs/operating/monitoring.md explains how to use this
# file. /usr/share/doc/kezek/docs/reference/alerts.md says what each alert means, and what to do.
#
# A cluster's targets are those with the same labels `job` and `cluster`. The second label is optional.
groups:
  - name: kezek
    rules:
      # A target is a gateway if its job's name says so, or if it has served a gateway's metrics in the last week.
      - record: kezek:gateway:up
        expr: up{job=~"kezek.*(portal|gateway).*"}
          or up{job=~"kezek.*"} and on (job, cluster, instance) last_over_time(kezek_gateway_current[1w])
      - record: kezek:node:up
        expr: up{job=~"kezek.*", job!~".*(backup|upkeep).*"}
          unless on (job, cluster, instance) kezek:gateway:up

      # Critical: writes are refused, or families are waiting in vain. Act at once, even at night.
      # The responding nodes, without the standbys, are compared with the number of voters. If no node reports that
      # number, every target counts as a voter. A ready node proves that there is a quorum, whatever Prometheus sees.
      - alert: KezekQuorumLost
        expr: 2 * sum by (job, cluster) ((kezek:node:up unless on (job, cluster, instance) kezek_voter == 0)
            or 0 * kezek:node:up)
          <= (max by (job, cluster) (kezek_members{role="voter"} > 0) or count by (job, cluster) (kezek:node:up))
          unless on (job, cluster) kezek_ready == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Half of the voters or more do not respond, so the cluster accepts no writes"}
      # The wait after a boot ends by itself within three minutes, so it raises no alert.
      - alert: KezekNoWrites
        expr: (max by (job, cluster) (kezek_ready) == 0
          or max by (job, cluster) (kezek_ready and on (job, cluster, instance) kezek_role{role="leader"} == 1) == 0)
          unless on (job, cluster) kezek_clock_boot_wait == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The leader is not ready, or no node is, so writes are not acknowledged"}
      - alert: KezekNoGatewayWrites
        expr: max by (job, cluster) (kezek_gateway_writable) == 0 unless on (cluster) kezek_clock_boot_wait == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "No gateway can write, so families cannot apply or claim"}
      - alert: KezekAllGatewaysDown
        expr: max by (job, cluster) (kezek:gateway:up) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "No gateway responds, so families cannot reach the portal"}
      - alert: KezekNodesAbsent
        expr: group by (job, cluster) (last_over_time(kezek:node:up[1d])) unless on (job, cluster) kezek:node:up
          or absent_over_time(kezek:node:up[1d])
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Prometheus has no target for the nodes, so their failures go unnoticed"}
      - alert: KezekGatewaysAbsent
        expr: group by (job, cluster) (last_over_time(kezek:gateway:up[1d])) unless on (job, cluster) kezek:gateway:up
          or absent_over_time(kezek:gateway:up[1d])
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Prometheus has no target for the gateways, so their failures go unnoticed"}
      - alert: KezekNoApplications
        expr: max by (job, cluster) (kezek_gateway_pseudonyms_ready) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "No gateway can compute pseudonyms, so no family can apply"}
      - alert: KezekWitnessFork
        expr: kezek_gateway_witness_fork == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A witness has seen a history that the ledger does not continue"}
      - alert: KezekNoLeader
        expr: max by (job, cluster) (kezek_leader_id) == 0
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
        annotations: {summary: "A node or a gateway does not respond, or a file with metrics is missing"}
      - alert: KezekDiskStalled
        expr: kezek_disk_stalled == 1
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A node's disk does not respond"}
      - alert: KezekVoterUnreachable
        expr: kezek_gateway_voter_reachable == 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A gateway cannot reach a voter, and could not write if that node led"}
      - alert: KezekGatewayCannotWrite
        expr: kezek_gateway_writable == 0 unless on (cluster) kezek_clock_boot_wait == 1
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A gateway serves only reads"}
      - alert: KezekCertificate
        expr: kezek_upkeep_check_failing{check="certificate"} == 1
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The portal's certificate is invalid, or its renewal is overdue"}
      - alert: KezekCheckFailing
        expr: kezek_upkeep_check_failing{check!="certificate"} == 1
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "A check of the upkeep fails, and `sudo kezek-setup check` says what to do"}
      # These two metrics come from files. A reboot removes those, so the last value counts for a day.
      - alert: KezekBackupBehind
        expr: time() - last_over_time(kezek_follow_confirmed_time_seconds[1d]) > 300
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "A backup or another mirror has exited, hangs, or does not store the newest entries"}
      - alert: KezekUpkeepStopped
        expr: time() - last_over_time(kezek_upkeep_time_seconds[1d]) > 300
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A machine's upkeep has stopped, so it copies no secrets and sends no alerts"}
      - alert: KezekPlacesUnpublished
        expr: max by (job, cluster) (kezek_gateway_unpublished_place_age_seconds) > 7 * 86400
        labels: {severity: warning}
        annotations: {summary: "A free place has waited for its publication for over a week"}
      - alert: KezekPseudonymsNotReady
        expr: kezek_gateway_pseudonyms_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A gateway cannot compute pseudonyms, so it refuses new applications"}
      - alert: KezekNotifierDown
        expr: kezek_gateway_notifier_up == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The notifier does not respond, so families get no notifications"}
      - alert: KezekNotifierStalled
        expr: kezek_notifier_sending == 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The notifier runs but sends nothing, because its mirror is behind or its store fails"}
      - alert: KezekNotifierStoreDamaged
        expr: kezek_notifier_store_damage > 0
        labels: {severity: warning}
        annotations: {summary: "The notifier found damaged records in its store"}
      - alert: KezekAddressesLost
        expr: 10 * kezek_notifier_subscriptions < max_over_time(kezek_notifier_subscriptions[1d])
          and max_over_time(kezek_notifier_subscriptions[1d]) >= 5
        labels: {severity: warning}
        annotations: {summary: "The notifier has less than a tenth of the addresses that it had within the last day"}
      - alert: KezekNotificationsRefused
        expr: kezek_notifier_failing == 1 or kezek_notifier_paused == 1 or kezek_notifier_daily_limit_reached == 1
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "For 15 minutes, a channel has refused notifications, been paused or been at its daily limit"}
      - alert: KezekNotificationBacklog
        expr: kezek_notifier_backlog > 20
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "More than 20 notifications have been waiting in a channel for 15 minutes"}
      - alert: KezekRecipientsUnknown
        expr: increase(kezek_notifier_attempts_total{result="no_recipient"}[1h]) > 10
          and ignoring (result) increase(kezek_notifier_attempts_total{result="no_recipient"}[1h])
          > ignoring (result) increase(kezek_notifier_attempts_total{result="accepted"}[1h])
        labels: {severity: warning}
        annotations: {summary: "A channel says of most recipients that they do not exist"}
      - alert: KezekPopulationRegisterDown
        expr: kezek_gateway_population_register_up == 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The population register does not answer, so applications are accepted unchecked"}
      - alert: KezekWitnessSilent
        expr: kezek_gateway_witness_silent_seconds >= 86400
        labels: {severity: warning}
        annotations: {summary: "A witness has not cosigned for a day"}
      - alert: KezekGatewayErrors
        expr: sum without (status) (rate(kezek_gateway_answers_total{status="5xx"}[5m]))
          / sum without (status) (rate(kezek_gateway_answers_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "More than 5% of a gateway's responses are server errors"}
      # A node whose readiness keeps changing may never be unready for an unbroken minute.
      - alert: KezekNotReady
        expr: (kezek_ready == 0 unless on (job, cluster) kezek_clock_boot_wait == 1) or changes(kezek_ready[10m]) > 6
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
      - alert: KezekImageNotSaved
        expr: increase(kezek_image_failures_total[2h]) > 0
        labels: {severity: warning}
        annotations: {summary: "A node could not save its state image, so a start after a crash takes longer"}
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
        expr: sum by (job, cluster, instance) (increase(kezek_askers_refused_total[10m])) > 100
        labels: {severity: warning}
        annotations: {summary: "Many client requests are failing authentication or authorization"}
      - alert: KezekLedgerLarge
        expr: kezek_ledger_large == 1
        labels: {severity: warning}
        annotations: {summary: "The ledger has used half of its maximum number of entries"}
