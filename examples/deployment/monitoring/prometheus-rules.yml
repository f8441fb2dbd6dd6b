# Alerts for the nodes of a Janus service. List this file under `rule_files` in prometheus.yml. The
# rules work with any job name, and assume a scrape interval of at most 30 s. "critical" means that
# callers are affected or data is lost, and "warning" that this may follow. The manual explains each
# metric in reference/operations.md.
groups:
  - name: janus-nodes
    rules:
      - alert: JanusServiceDown
        expr: group by (job) (last_over_time(janus_workers[1d])) unless group by (job) (janus_workers)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape any node of {{ $labels.job }}."
          description: "Read the log of a node that fails to start, and check the store."
      - alert: JanusNodeDown
        expr: up == 0 and on (job, instance) last_over_time(janus_workers[1d])
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus cannot scrape the node {{ $labels.instance }}."
          description: "Check whether the process is running. Other nodes take over its grains."
      - alert: JanusNodeRestarting
        expr: >-
          changes(process_start_time_seconds[30m]) > 2
          and on (job, instance) last_over_time(janus_workers[30m])
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has restarted {{ $value }} times in 30 minutes."
          description: "Read the end of its log, and check whether it runs out of memory."
      - alert: JanusWorkersSaturated
        expr: >-
          sum by (job, instance) (rate(janus_actor_turn_duration_seconds_sum[5m]))
          / on (job, instance) janus_workers > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The workers of {{ $labels.instance }} are {{ $value | humanizePercentage }} busy."
          description: "Add nodes or cores, or find the type with the most worker time."
      - alert: JanusFileDescriptorsLow
        expr: process_open_fds / process_max_fds > 0.8 and on (job, instance) janus_workers
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          description: "Raise the limit with `ulimit -n` or LimitNOFILE, or lower `max_connections`."
      - alert: JanusCertificateExpiring
        expr: janus_certificates_expiring > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a TLS certificate that is due for renewal."
          description: "Search the log for `tls:`, which names the certificate and its expiry."
      - alert: JanusCertificateExpiryImminent
        expr: >-
          (janus_certificate_expiry_time_seconds > 0) - time() < 2 * 86400
          and on (job, instance) janus_certificates_expiring > 0
        labels: { severity: critical }
        annotations:
          summary: "A TLS certificate of {{ $labels.instance }} has expired, or will within two days."
          description: "Replace it now. Once it has expired, no broken connection can be opened again."

  - name: janus-cluster
    rules:
      - alert: JanusMemberEvicted
        expr: max by (job, reason) (increase(janus_evictions_total{reason!="operator"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A node of {{ $labels.job }} was declared dead by {{ $labels.reason }}."
          description: "`janusc cluster events` names the node. Check its machine and its network."
      - alert: JanusLeaseGrantsMissing
        expr: janus_lease_grants_missing > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has no lease grant from {{ $value }} members."
          description: "A link between two nodes is bad. Without a majority, the node stops serving."
      - alert: JanusSessionsLost
        expr: sum by (job) (increase(janus_sessions_lost_total[10m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "Sessions of {{ $labels.job }} have lost their state."
          description: "Both copies were lost at once, or this version cannot read them."

  - name: janus-store
    rules:
      - alert: JanusStoreUnreachable
        expr: janus_store_contact_age_seconds > 5
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has not reached the store for {{ $value | humanizeDuration }}."
          description: "Restore the store. Do not restart the node, which holds unstored changes."
      - alert: JanusStoreErrors
        expr: sum by (job, instance) (rate(janus_store_errors_total[2m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Operations of {{ $labels.instance }} on the store keep failing."
          description: "The log of the node says what is wrong with the store."
      - alert: JanusStoreLostWrites
        expr: max by (job) (increase(janus_store_rollbacks_total[1h])) > 0
        labels: { severity: critical }
        annotations:
          summary: "The store of {{ $labels.job }} may have lost acknowledged writes."
          description: "An asynchronous standby has taken over, or a backup was restored."
      - alert: JanusCommitsSlow
        expr: >-
          histogram_quantile(0.99,
            sum by (job, instance, le) (rate(janus_commit_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "1 % of the commits of {{ $labels.instance }} take more than {{ $value | humanizeDuration }}."
          description: "Check the disk and the load of the database."

  - name: janus-program
    rules:
      - alert: JanusHttpErrors
        expr: >-
          sum by (job) (rate(janus_http_requests_total{status=~"5.."}[5m]))
          / sum by (job) (rate(janus_http_requests_total[5m])) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the HTTP requests to {{ $labels.job }} fail."
          description: "Status 503 means overload. For 500, the log names the handler's error."
      - alert: JanusGrainErrors
        expr: >-
          sum by (job, type) (rate(janus_grain_turns_total{outcome="error"}[5m]))
          / sum by (job, type) (rate(janus_grain_turns_total[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the turns of {{ $labels.type }} crash."
          description: "Search the log for `crash:`, which names the message and the source line."
      - alert: JanusActorsCrashing
        expr: sum by (job, type) (rate(janus_actor_crashes_total[5m])) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Actors of the type {{ $labels.type }} keep crashing."
          description: "Search the log for `crash:`, which names the message and the source line."
      - alert: JanusActivationsFailing
        expr: sum by (job, type) (rate(janus_activations_total{outcome="failed"}[2m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "Grains of the type {{ $labels.type }} cannot be activated."
          description: "Their stored state cannot be read, or `on_activate` fails. See the log."
      - alert: JanusOverloaded
        expr: sum by (job, instance, queue) (rate(janus_refused_asks_total[2m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses asks, because a {{ $labels.queue }} is too far behind."
          description: "Search the log for `overload:`, and see guides/mailboxes.md."
      - alert: JanusMailboxBacklog
        expr: janus_longest_mailbox_messages > 1000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} messages wait for one {{ $labels.type }} on {{ $labels.instance }}."
          description: "The actor is stuck, or is slower than its senders."
      - alert: JanusPostsDelayed
        expr: janus_oldest_post_age_seconds > 900
        labels: { severity: warning }
        annotations:
          summary: "A post from {{ $labels.instance }} has been retried for {{ $value | humanizeDuration }}."
          description: "Its receiver crashes or cannot be reached. The log names both grains."
      - alert: JanusWorkQuarantined
        expr: max by (job) (janus_quarantined) > 0
        labels: { severity: critical }
        annotations:
          summary: "Work that kept ending the processes of {{ $labels.job }} is quarantined."
          description: "`janusc state quarantine ls` lists it; see guides/runbook.md."
      - alert: JanusWorkflowsStuck
        # A stuck workflow tries again at least every ten minutes.
        expr: sum by (job, type) (increase(janus_workflow_events_total{event="stuck"}[15m])) > 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: "Workflows of the type {{ $labels.type }} in {{ $labels.job }} are stuck."
          description: "The log and the dashboard show their errors; see guides/workflows.md."
      - alert: JanusPostsDead
        expr: sum by (job) (increase(janus_post_events_total{event="dead"}[1h])) > 0
        labels: { severity: critical }
        annotations:
          summary: "Posts of {{ $labels.job }} have become dead letters."
          description: "They are kept until you retry or discard them; see guides/posts.md."
