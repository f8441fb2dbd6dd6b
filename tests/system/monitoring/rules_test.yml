# Unit tests for prometheus-rules.yml, which `promtool test rules` runs. Each series has one
# value for each minute. Every alert is silent at the first time that is checked, and is the only one
# that fires at the second.
rule_files: [../../../examples/deployment/monitoring/prometheus-rules.yml]
evaluation_interval: 1m
tests:
  - name: JanusNodeDown reports a node that has stopped responding, but not another kind of target
    interval: 1m
    input_series:
      - series: 'up{job="shop",instance="a"}'
        values: 1x5 0x40
      - series: 'janus_workers{job="shop",instance="a"}'
        values: 2x5 stale
      - series: 'janus_workers{job="shop",instance="b"}'
        values: 2x45
      - series: 'up{job="db",instance="x"}'
        values: 0x45
    promql_expr_test:
      - { eval_time: 7m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 9m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusNodeDown",job="shop",instance="a"}', value: 1 }

  - name: JanusNodeRestarting reports a third restart
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="shop",instance="a"}'
        values: 1x4 2x4 3x4 4x20
      - series: 'janus_workers{job="shop",instance="a"}'
        values: 2x40
      - series: 'process_start_time_seconds{job="db",instance="x"}'
        values: 1+1x40
    promql_expr_test:
      - { eval_time: 12m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 16m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusNodeRestarting",job="shop",instance="a"}', value: 1 }

  - name: JanusNodeRestarting stays on while a scrape fails
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="shop",instance="a"}'
        values: 1 stale 2 stale 3 stale 4 stale
      - series: 'janus_workers{job="shop",instance="a"}'
        values: 2 stale 2 stale 2 stale 2 stale
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 7m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusNodeRestarting",job="shop",instance="a"}', value: 1 }

  - name: JanusServiceDown reports a service whose new pods never come up
    interval: 1m
    input_series:
      - series: 'janus_workers{job="shop",instance="a"}'
        values: 2x5 stale
      - series: 'up{job="shop",instance="new"}'
        values: _x6 0x30
    promql_expr_test:
      - { eval_time: 7m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 30m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusServiceDown",job="shop"}', value: 1 }

  - name: A certificate becomes critical two days before its end, unless it is merely short-lived
    interval: 1m
    input_series:
      - series: 'janus_certificates_expiring{job="shop",instance="a"}'
        values: 0x4 1x10
      - series: 'janus_certificate_expiry_time_seconds{job="shop",instance="a",kind="own"}'
        values: 173400x15
      - series: 'janus_certificate_expiry_time_seconds{job="shop",instance="a",kind="authority"}'
        values: 0x15
      - series: 'janus_certificate_expiry_time_seconds{job="shop",instance="b",kind="own"}'
        values: 3600x15
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 6m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusCertificateExpiring",job="shop",instance="a"}', value: 1 }
      - eval_time: 12m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusCertificateExpiring",job="shop",instance="a"}', value: 1 }
          - { labels: '{alertname="JanusCertificateExpiryImminent",job="shop",instance="a",kind="own"}', value: 1 }

  - name: JanusWorkersSaturated reports workers that are 95 % busy, after being 50 % busy
    interval: 1m
    input_series:
      - series: 'janus_actor_turn_duration_seconds_sum{job="shop",instance="a",type="main.Cart"}'
        values: 0+60x20 1314+114x30
      - series: 'janus_workers{job="shop",instance="a"}'
        values: 2x60
    promql_expr_test:
      - { eval_time: 20m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 40m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusWorkersSaturated",job="shop",instance="a"}', value: 1 }

  - name: JanusFileDescriptorsLow reports 90 % of the descriptors in use
    interval: 1m
    input_series:
      - series: 'process_open_fds{job="shop",instance="a"}'
        values: 700x10 900x10
      - series: 'process_max_fds{job="shop",instance="a"}'
        values: 1000x30
      - series: 'janus_workers{job="shop",instance="a"}'
        values: 2x30
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 17m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusFileDescriptorsLow",job="shop",instance="a"}', value: 1 }

  - name: JanusMemberEvicted reports the first eviction that no operator has ordered
    interval: 1m
    input_series:
      - series: 'janus_evictions_total{job="shop",instance="a",reason="operator"}'
        values: 0 1x20
      - series: 'janus_evictions_total{job="shop",instance="a",reason="votes"}'
        values: 0x5 1x10
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 7m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusMemberEvicted",job="shop",reason="votes"}', value: 1 }

  - name: JanusLeaseGrantsMissing reports a grant that stays missing
    interval: 1m
    input_series:
      - series: 'janus_lease_grants_missing{job="shop",instance="a"}'
        values: 0 1 1 0 1x10
    promql_expr_test:
      - { eval_time: 7m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 10m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusLeaseGrantsMissing",job="shop",instance="a"}', value: 1 }

  - name: JanusSessionsLost reports the first lost session
    interval: 1m
    input_series:
      - series: 'janus_sessions_lost_total{job="shop",instance="a",reason="copies_lost"}'
        values: 0x5 1x5
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 7m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusSessionsLost",job="shop"}', value: 1 }

  - name: JanusWorkQuarantined fires until the work is released
    interval: 1m
    input_series:
      - series: 'janus_quarantined{job="shop",instance="a"}'
        values: 1x5 0x5
    promql_expr_test:
      - eval_time: 1m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusWorkQuarantined",job="shop"}', value: 1 }
      - { eval_time: 7m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }

  - name: JanusStoreUnreachable reports a store that stays away
    interval: 1m
    input_series:
      - series: 'janus_store_contact_age_seconds{job="shop",instance="a"}'
        values: 1 6 1 1 60 120
    promql_expr_test:
      - { eval_time: 3m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 5m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusStoreUnreachable",job="shop",instance="a"}', value: 1 }

  - name: JanusStoreErrors reports errors that continue, but not a single one
    interval: 1m
    input_series:
      - series: 'janus_store_errors_total{job="shop",instance="a",kind="commit"}'
        values: 0 1x9 2+5x10
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 18m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusStoreErrors",job="shop",instance="a"}', value: 1 }

  - name: JanusStoreLostWrites reports the first rollback
    interval: 1m
    input_series:
      - series: 'janus_store_rollbacks_total{job="shop",instance="a"}'
        values: 0x5 1x5
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 7m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusStoreLostWrites",job="shop"}', value: 1 }

  - name: JanusCommitsSlow reports 10 % of the commits above 0.5 s
    interval: 1m
    input_series:
      - series: 'janus_commit_duration_seconds_bucket{job="shop",instance="a",le="0.5"}'
        values: 0+100x20 2090+90x20
      - series: 'janus_commit_duration_seconds_bucket{job="shop",instance="a",le="1.0"}'
        values: 0+100x41
      - series: 'janus_commit_duration_seconds_bucket{job="shop",instance="a",le="+Inf"}'
        values: 0+100x41
    promql_expr_test:
      - { eval_time: 20m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 36m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusCommitsSlow",job="shop",instance="a"}', value: 1 }

  - name: JanusHttpErrors reports server errors, but not client errors
    interval: 1m
    input_series:
      - series: 'janus_http_requests_total{job="shop",instance="a",status="200"}'
        values: 0+100x30
      - series: 'janus_http_requests_total{job="shop",instance="a",status="404"}'
        values: 0+100x30
      - series: 'janus_http_requests_total{job="shop",instance="a",status="503"}'
        values: 0+1x12 50+50x15
    promql_expr_test:
      - { eval_time: 12m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 22m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusHttpErrors",job="shop"}', value: 1 }

  - name: JanusGrainErrors reports crashes in 5 % of the turns, after 0.1 %
    interval: 1m
    input_series:
      - series: 'janus_grain_turns_total{job="shop",instance="a",type="main.Cart",outcome="ok"}'
        values: 0+1000x30
      - series: 'janus_grain_turns_total{job="shop",instance="a",type="main.Cart",outcome="error"}'
        values: 0+1x12 50+50x15
    promql_expr_test:
      - { eval_time: 12m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 22m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusGrainErrors",job="shop",type="main.Cart"}', value: 1 }

  - name: JanusActorsCrashing reports crashes that continue, but not a single one
    interval: 1m
    input_series:
      - series: 'janus_actor_crashes_total{job="shop",instance="a",type="main.Till"}'
        values: 0 1x19 2+1x20
    promql_expr_test:
      - { eval_time: 20m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 38m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusActorsCrashing",job="shop",type="main.Till"}', value: 1 }

  - name: JanusActivationsFailing reports failed activations, but not successful ones
    interval: 1m
    input_series:
      - series: 'janus_activations_total{job="shop",instance="a",type="main.Cart",outcome="ok"}'
        values: 0+9x30
      - series: 'janus_activations_total{job="shop",instance="a",type="main.Cart",outcome="failed"}'
        values: 0x10 1+1x10
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 18m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusActivationsFailing",job="shop",type="main.Cart"}', value: 1 }

  - name: JanusOverloaded reports refusals that continue, but not one burst
    interval: 1m
    input_series:
      - series: 'janus_refused_asks_total{job="shop",instance="a",queue="store"}'
        values: 0 500x9 600+100x10
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 18m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusOverloaded",job="shop",instance="a",queue="store"}', value: 1 }

  - name: JanusMailboxBacklog reports a mailbox that stays long
    interval: 1m
    input_series:
      - series: 'janus_longest_mailbox_messages{job="shop",instance="a",type="main.Cart"}'
        values: 0 5000 900x6 5000x10
    promql_expr_test:
      - { eval_time: 8m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 15m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusMailboxBacklog",job="shop",instance="a",type="main.Cart"}', value: 1 }
    alert_rule_test:
      - eval_time: 15m
        alertname: JanusMailboxBacklog
        exp_alerts:
          - exp_labels: { severity: warning, job: shop, instance: a, type: main.Cart }
            exp_annotations:
              summary: 5000 messages wait for one main.Cart on a.
              description: The actor is stuck, or is slower than its senders.

  - name: JanusPostsDelayed reports a post that is older than 15 minutes
    interval: 1m
    input_series:
      - series: 'janus_oldest_post_age_seconds{job="shop",instance="a"}'
        values: 0+60x20
    promql_expr_test:
      - { eval_time: 14m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 17m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusPostsDelayed",job="shop",instance="a"}', value: 1 }

  - name: JanusPostsDead reports the first dead post
    interval: 1m
    input_series:
      - series: 'janus_post_events_total{job="shop",instance="a",event="handled"}'
        values: 0+9x10
      - series: 'janus_post_events_total{job="shop",instance="a",event="dead"}'
        values: 0x5 1x5
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: [] }
      - eval_time: 7m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusPostsDead",job="shop"}', value: 1 }

  - name: JanusWorkflowsStuck ignores a workflow that has recovered
    interval: 1m
    input_series:
      - series: 'janus_workflow_events_total{job="shop",instance="a",type="Order",event="stuck"}'
        values: 0 1x9 2x9 3x9
      - series: 'janus_workflow_events_total{job="shop",instance="a",type="Mail",event="stuck"}'
        values: 0 3x29
    promql_expr_test:
      - eval_time: 25m
        expr: sum without (alertstate, severity) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="JanusWorkflowsStuck",job="shop",type="Order"}', value: 1 }
