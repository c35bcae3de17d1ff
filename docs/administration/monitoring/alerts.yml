# The masters decide what a problem is; these rules only say how long to wait.
# A new leader knows some problems only seconds later, so alerts outlast a gap (Prometheus 2.42 or newer).
groups:
  - name: holdfast
    rules:
      - alert: HoldfastUnreachable
        expr: absent(holdfast_cluster_files)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No gateway answers, or no master leads.
      - alert: HoldfastCritical
        expr: max by (kind, subject) (holdfast_cluster_problem{severity="critical"})
        for: 1m
        keep_firing_for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.subject }}: see holdfast admin health"
      - alert: HoldfastWarning
        expr: max by (kind, subject) (holdfast_cluster_problem{severity="warning", kind!="offsite_overdue"})
        for: 15m
        keep_firing_for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.subject }}: see holdfast admin health"
      - alert: HoldfastOffsiteBackupOverdue
        expr: max by (target) (holdfast_offsite_overdue) == 1
        for: 15m
        keep_firing_for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The off-site backup to {{ $labels.target }} is overdue: see holdfast backup ls"
      - alert: HoldfastWebhookEventsDropped
        expr: max by (destination) (holdfast_webhook_dropped_events) > 0
        keep_firing_for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Webhook events for {{ $labels.destination }} were dropped: see holdfast admin webhook ls"
      - alert: HoldfastNoSpareMachine
        expr: max(holdfast_cluster_can_lose_any_machine) == 0 and count(max by (machine) (holdfast_machine_up)) >= 3
        for: 1h
        keep_firing_for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The failure of one machine would stop the cluster: see holdfast admin machine ls"
