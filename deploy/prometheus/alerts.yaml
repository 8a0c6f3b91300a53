# Alerts for one cluster, whose processes run "quorate serve" or serve the text of cluster.prometheus(). Scrape every
# process in a job named quorate, and add this file to rule_files.
# Each alert names its section of docs/operations/runbook.md.
# List the members as static targets, such as q-0.q:7401. A discovered target disappears with its pod, and then
# QuorateMemberDown cannot fire.
groups:
  - name: quorate
    rules:
      - alert: QuorateNoQuorum
        # One member that finds the cluster available is enough, because another may only be cut off.
        expr: max by (job) (quorate_available{job="quorate"} or 0 * up{job="quorate"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: At least one group cannot commit.
          runbook: no-quorum

      - alert: QuorateDiskFilling
        expr: quorate_disk_free_bytes / quorate_disk_size_bytes < 0.15
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Less than 15% of the disk of {{ $labels.instance }} is free."
          runbook: a-full-disk

      - alert: QuorateDiskStalled
        expr: quorate_node_syncing_seconds > 10
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.node }} is full or hangs."
          runbook: a-full-disk

      - alert: QuorateMemberDown
        expr: up{job="quorate"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is down or has not opened its data."
          runbook: a-lost-machine

      - alert: QuorateMemberBehind
        expr: quorate_ready == 0 and on (job) max by (job) (quorate_available) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not caught up, is cut off, or has no vote."
          runbook: a-slow-follower

      - alert: QuorateMemberLagging
        expr: max by (job, node) (quorate_entries_behind) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} is too far behind to stand in for another member."
          runbook: a-slow-follower

      - alert: QuorateClockWrong
        expr: max by (job, node) (abs(quorate_clock_skew_seconds)) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.node }} differs from the others."
          runbook: a-degraded-cluster

      - alert: QuorateMemberSlow
        expr: >-
          max without (quantile) (quorate_node_sync_duration_seconds{quantile="0.99"}) > 0.25
          or quorate_node_unapplied_bytes > 64 * 1024 * 1024
          or (
            quorate_quorum_round_trip_seconds > 3 * min_over_time(quorate_quorum_round_trip_seconds[1h])
            and quorate_quorum_round_trip_seconds
              > on (job) group_left 3 * min by (job) (quorate_quorum_round_trip_seconds) + 0.02
          )
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk, the process or the network of {{ $labels.node }} is too slow."
          runbook: a-slow-member

      - alert: QuorateReplicaFailed
        expr: quorate_node_failed_replicas > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A replica on {{ $labels.node }} has diverged, or its disk has failed."
          runbook: a-diverged-replica

      - alert: QuorateDegraded
        # It also covers the problems that have no alert of their own.
        expr: min by (job) (quorate_healthy) == 0 and max by (job) (quorate_available) == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: The cluster is degraded. Run "quorate status" before you stop a member.
          runbook: a-degraded-cluster

      - alert: QuorateCopiesMissing
        expr: min by (job) (quorate_missing_copies and quorate_available == 1) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Replicas of shards or copies of file blocks are missing.
          runbook: a-degraded-cluster

      - alert: QuorateLinkBroken
        # Nobody hears a member that is down, which has its own alert.
        expr: quorate_node_unheard_members > on (job) group_left sum by (job) (1 - up{job="quorate"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} does not hear a member that is running."
          runbook: a-degraded-cluster

      - alert: QuorateCertificateExpiring
        expr: quorate_node_certificate_expiring == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.node }} is about to expire, or is not valid."
          runbook: a-degraded-cluster

      - alert: QuorateActorMessageStuck
        # A message may fail for a few minutes during a rollout, until its receiver has the new method.
        expr: max by (job, definition) (quorate_actor_messages_stuck) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'A message keeps failing. Run "quorate actors {{ $labels.definition }}".'
          runbook: a-stuck-message

      - alert: QuorateWorkflowRunStuck
        # A run may be stuck for a few minutes during a rollout, until a worker with its version gets it.
        expr: max by (job, workflow) (quorate_workflow_runs_stuck) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Runs cannot continue. Run "quorate workflows list {{ $labels.workflow }} --status stuck".'
          runbook: a-stuck-run

      - alert: QuorateWorkflowUndoFailed
        # It fires at once, because nothing retries such an undo.
        expr: max by (job, workflow) (quorate_workflow_runs_undo_failed) > 0
        labels: { severity: warning }
        annotations:
          summary: 'An undo has failed. Run "quorate workflows list {{ $labels.workflow }} --undo-failed".'
          runbook: a-failed-undo

      - alert: QuorateJobsFailed
        # It fires at once, because a failed job can be retried only while it is kept, by default for an hour.
        expr: max by (job, queue) (quorate_jobs{state="failed"}) > 0
        labels: { severity: warning }
        annotations:
          summary: "Jobs of the queue {{ $labels.queue }} have failed, and are not retried any more."
          runbook: failed-jobs

      - alert: QuorateQueueWithoutWorker
        expr: max by (job, queue) (quorate_jobs_without_worker) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Jobs wait in the queue {{ $labels.queue }}, and no worker serves it."
          runbook: a-queue-without-a-worker
