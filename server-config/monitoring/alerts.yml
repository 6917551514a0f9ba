# Alerts for a Nova KMS, for Prometheus 2.42 and newer. Each says what it means, and what to do.
#
# severity: "critical" needs an operator now, "warning" one today, "info" is worth knowing.
# The scrape has to be called "nova-kms", and may give each cluster a label "cluster": prometheus.yml.

groups:
  - name: nova-kms-recorded
    rules:
      # 0, not nothing, where no node answers.
      - record: cluster:nova_kms_nodes_serving:sum
        expr: >-
          sum by (cluster) (nova_kms_gate_state{state="open"})
          or 0 * count by (cluster) (up{job="nova-kms"})

      - record: cluster:nova_kms_nodes:count
        expr: count by (cluster) (up{job="nova-kms"})

      # What apps ask, on nodes that are open: closed ones refuse everything, as they should.
      - record: instance:nova_kms_app_requests:rate5m
        expr: >-
          sum by (cluster, instance)
          (rate(nova_kms_http_request_duration_seconds_count{route=~"/kms/.*"}[5m]))
          and on (cluster, instance) nova_kms_gate_state{state="open"} == 1

      - record: instance:nova_kms_app_requests_failed:rate5m
        expr: >-
          sum by (cluster, instance)
          (rate(nova_kms_app_requests_failed_total{status!="507"}[5m]))
          and on (cluster, instance) nova_kms_gate_state{state="open"} == 1

      - record: instance:nova_kms_app_request_duration_seconds:p99_5m
        expr: >-
          histogram_quantile(0.99, sum by (cluster, instance, le)
          (rate(nova_kms_http_request_duration_seconds_bucket{route=~"/kms/.*"}[5m])))

      - record: instance:nova_kms_chain_requests_failed:ratio_rate5m
        expr: >-
          sum by (cluster, instance)
          (rate(nova_kms_chain_request_duration_seconds_count{result=~"timed_out|unreachable|refused"}[5m]))
          / sum by (cluster, instance)
          (rate(nova_kms_chain_request_duration_seconds_count[5m]))

      - record: instance:nova_kms_ticks_failed:ratio_rate5m
        expr: >-
          sum by (cluster, instance)
          (rate(nova_kms_tick_duration_seconds_count{result="failed"}[5m]))
          / sum by (cluster, instance)
          (rate(nova_kms_tick_duration_seconds_count[5m]))

  - name: nova-kms-serving
    rules:
      - alert: KmsNoNodeServes
        expr: cluster:nova_kms_nodes_serving:sum == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: No node of the KMS {{ $labels.cluster }} serves.
          description: >-
            Apps get no keys and no data. Find out why before you restart anything: a restart costs a
            node its secret and its data. Read the reasons on the nodes' console pages.
          runbook: docs/recover.md

      - alert: KmsFewNodesServe
        expr: >-
          cluster:nova_kms_nodes_serving:sum == 1
          and on (cluster) cluster:nova_kms_nodes:count > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Only one node of the KMS {{ $labels.cluster }} serves.
          description: >-
            With it goes the secret, unless it is seeded, and all data. Leave that node alone, and
            bring back the others one after the other.
          runbook: docs/recover.md#most-nodes-are-lost

      - alert: KmsNodeDown
        expr: up{job="nova-kms"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} can''t be scraped.'
          description: >-
            The process is gone, the machine can't be reached, or the node refuses the scrape (403:
            token or address; a certificate that Prometheus does not trust). Ask it GET /health. If
            the process is gone, start it again.
          runbook: docs/recover.md#one-node-is-lost

      # Over all reasons together, since a node in trouble goes from one to another.
      - alert: KmsNodeClosed
        expr: >-
          sum by (cluster, instance) (nova_kms_gate_state{state!~"open|drained"}) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} is closed:
            {{ with printf "nova_kms_gate_state{instance=%q} == 1" $labels.instance | query }}{{
            . | first | label "state" }}{{ end }}.
          description: >-
            docs/troubleshooting.md explains each reason. The node's console page and /status have
            what exactly was seen. Don't restart it only because it is closed.
          runbook: docs/operate.md#is-it-well

      - alert: KmsNodeLeftDrained
        expr: nova_kms_gate_state{state="drained"} == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has been drained for an hour.'
          description: >-
            An operator closed it for maintenance. Resume it, or finish what was begun; a restart
            resumes it, too.
          runbook: docs/upgrade.md

      - alert: KmsGateFlapping
        expr: increase(nova_kms_gate_changes_total{state="open"}[30m]) > 3
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} opens and closes again and again.'
          description: >-
            Its log has one line of io.novakms.gate for each change, with the reason. Most often the
            chain or the TEE answers too slowly for its lease.
          runbook: docs/operate.md#is-it-well

      - alert: KmsNodeRestarting
        expr: changes(process_start_time_seconds{job="nova-kms"}[1h]) > 2
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} was started more than twice within an hour.'
          description: >-
            With each start it forgets the secret and the data, and fetches them anew. Look for the
            end of its log before the starts: out of memory, or a supervisor that restarts a node
            that is closed for a good reason.
          runbook: docs/recover.md#one-node-is-lost

  - name: nova-kms-heartbeat
    rules:
      # In order, about a half is left at least: ticks come twice in a lease or more often.
      - alert: KmsLeaseRunningOut
        expr: >-
          nova_kms_gate_lease_left_seconds < nova_kms_gate_lease_seconds / 3
          and on (cluster, instance) nova_kms_gate_state{state="open"} == 1
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} closes in {{ $value | humanizeDuration }} unless a tick succeeds.'
          description: >-
            Its last ticks could not verify it. See on its console page which step fails; most often
            it is the chain or the TEE.
          runbook: docs/recover.md#the-chain-is-unreachable

      - alert: KmsTicksFailing
        expr: instance:nova_kms_ticks_failed:ratio_rate5m > 0.3
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the ticks of {{ $labels.instance }} fail.'
          description: >-
            They could not find out what they have to know: the chain, the TEE or a peer does not
            answer. The step is on the console page, and in the log under io.novakms.node.
          runbook: docs/operate.md#is-it-well

      - alert: KmsTicksHang
        expr: increase(nova_kms_ticks_broken_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: A tick of {{ $labels.instance }} hung and was given up, or met a fault.
          description: >-
            The log under io.novakms.node has the story. Look at the machine: memory, garbage
            collections, threads, a file system that hangs.
          runbook: docs/operate.md#is-it-well

      - alert: KmsNoTicks
        expr: >-
          nova_kms_tick_last_timestamp_seconds > 0
          and time() - nova_kms_tick_last_timestamp_seconds > 2 * nova_kms_gate_lease_seconds
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} ticks no more.'
          description: >-
            It is closed by now, and doesn't come back by itself. Take a thread dump for the report,
            and restart it: the liveness probe asks for the same.
          runbook: docs/operate.md#is-it-well

  - name: nova-kms-chain
    rules:
      - alert: KmsChainFailing
        expr: instance:nova_kms_chain_requests_failed:ratio_rate5m > 0.2
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the chain requests of {{ $labels.instance }} fail.'
          description: >-
            One node: look at its NODE_URL from its machine. All of them: the RPC provider, or the
            chain. When they all fail for a lease, the node closes.
          runbook: docs/recover.md#the-chain-is-unreachable

      # Fit the ten minutes to the chain: a few times what passes between two blocks.
      - alert: KmsChainStale
        expr: time() - nova_kms_chain_head_timestamp_seconds > 600
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} last read a block that is {{ $value | humanizeDuration }} old.
          description: >-
            The chain, or the RPC node, makes no progress, so removals and revocations are not seen.
            CHAIN_MAX_AGE_SECONDS makes nodes close by themselves then.
          runbook: docs/recover.md#the-chain-is-unreachable

  - name: nova-kms-replication
    rules:
      - alert: KmsNoMajority
        expr: max by (cluster) (nova_kms_majority_available) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'No node of {{ $labels.cluster }} reaches a majority of the members, so writes fail.'
          description: >-
            KmsRecordBlocksMajority and cluster.unreachable_members in /status name the members that
            do not respond. Start them, or remove their records from the registry.
          runbook: docs/recover.md#most-nodes-are-lost

      # A node that is cut off sees all others as unreachable, so every node has to agree.
      - alert: KmsRecordBlocksMajority
        expr: >-
          min by (cluster, peer, record) (nova_kms_peer_unreachable) == 1
          and on (cluster) max by (cluster) (nova_kms_majority_available) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Instance {{ $labels.record }} ({{ $labels.peer }}) is registered and does not respond.'
          description: >-
            It counts in every majority, and no node reaches one. Start its node. If the node is gone
            for good, make sure that it is stopped, and remove this record from the registry.
          runbook: docs/recover.md#most-nodes-are-lost

      - alert: KmsMembershipNotSettled
        expr: max by (cluster, instance) (nova_kms_membership_settled) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A membership change is still pending at {{ $labels.instance }}.'
          description: >-
            Writes need a majority of both the former and the new members until it has settled.
            cluster.membership.awaited in /status names the members that it waits for.
          runbook: docs/membership.md#membership-changes

      - alert: KmsPeersUnreachable
        expr: nova_kms_peers{state="unreachable"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} can''t reach {{ $value }} of its peers.'
          description: >-
            GET /nodes says which. If the other nodes reach them, look at names, firewalls and
            certificates between the two. If a node is gone for good, have it removed from the
            registry.
          runbook: docs/operate.md#add-a-node-remove-a-node

      - alert: KmsPeerRejected
        expr: nova_kms_peers{state="rejected"} > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} refuses {{ $value }} of the instances that the registry lists.'
          description: >-
            The registry lists them and does not vouch for them: stopped, not verified, or on a
            version that is revoked. They don't count as members. The log under io.novakms.peer says
            which one and why. Correct the record, or remove it.
          runbook: docs/operate.md#add-a-node-remove-a-node

      - alert: KmsMemberUnusable
        expr: sum by (cluster, instance) (nova_kms_peers{state=~"unusable|unknown"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} can send nothing to {{ $value }} of the members, by their record.'
          description: >-
            They count in every majority, and get nothing: a typing mistake in the URL or teePubkey
            that is registered, a private address without KMS_ALLOW_PRIVATE_PEERS=true, or a record
            that the chain's node does not give. unusable_members in /status says which and why.
            Correct the registration.
          runbook: docs/membership.md#a-record-with-a-mistake

      - alert: KmsPushFailing
        expr: nova_kms_peer_push_failing == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} can''t push to {{ $labels.peer }}.'
          description: >-
            What apps write on one is missing on the other. The log under io.novakms.sync says what
            the peer answered. If that node is gone for good, have it removed from the registry.
          runbook: docs/replication.md

      - alert: KmsWritesNotReplicated
        expr: >-
          sum by (cluster, instance) (rate(nova_kms_write_duration_seconds_count{result="not_replicated"}[5m]))
          > 0.01 * sum by (cluster, instance) (rate(nova_kms_write_duration_seconds_count[5m]))
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} answers writes with 503 not_replicated.'
          description: >-
            Fewer members than KMS_WRITE_CONCERN demands acknowledge its writes within
            KMS_WRITE_TIMEOUT_MS. Look which members it can't push to (peer_push_failing), and
            bring them back; a member that is gone for good has to leave the registry, as it counts.
          runbook: docs/replication.md#when-a-write-is-answered

      - alert: KmsReadsUndecided
        expr: >-
          sum by (cluster, instance) (increase(nova_kms_lookup_duration_seconds_count{result="undecided"}[5m])) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} answers reads with 503 undecided.'
          description: >-
            It has no value under some keys, and too few members confirm that there is none. Look
            which members are down or have not caught up (nova_kms_vouching), and bring them back; of
            one that is gone for good, say so, or remove it from the registry.
          runbook: docs/recover.md#most-nodes-are-lost

      - alert: KmsKeysNotProtected
        expr: max by (cluster, instance) (nova_kms_create_only_unprotected_by) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} lets apps replace values that are to be written once.'
          description: >-
            {{ $value }} members run a release without conditional writes, so that two
            instances of an app can overwrite each other's new wallet (KMS_CREATE_ONLY_KEYS). The log
            and the console name the members: upgrade them, or have them removed from the registry.
          runbook: docs/app-api.md#keys-that-are-written-once

      - alert: KmsNotVouching
        expr: max by (cluster, instance) (nova_kms_vouching) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has not caught up.'
          description: >-
            It waits for members to be accounted for (nova_kms_vouching_awaited_members; /status names
            them). Restart no other node before it has caught up.
          runbook: docs/replication.md#when-a-node-says-that-there-is-no-value

      - alert: KmsCopiesDiffer
        # While apps write, a comparison finds what is on its way.
        expr: >-
          (min_over_time(nova_kms_repair_differing_peers[15m]) > 0
          unless on (cluster) sum by (cluster) (increase(nova_kms_write_duration_seconds_count[15m])) > 0)
          or min_over_time(nova_kms_repair_failing_peers[15m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} and {{ $value }} other nodes don''t come to hold the same.'
          description: >-
            Comparisons repair what differs within two SYNC_INTERVAL_SECONDS. These still differ, or
            fail: look which members it can't reach, which records are refused
            (nova_kms_repair_refused_records), and at the log under io.novakms.sync.
          runbook: docs/replication.md#repair

      - alert: KmsPushLagGrowing
        expr: >-
          min_over_time(nova_kms_peer_push_lag_records[15m]) > 1000
          and deriv(nova_kms_peer_push_lag_records[15m]) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.peer }} lacks {{ $value | humanize }} changes of {{ $labels.instance }}, and more each minute.'
          description: >-
            More is written than is pushed. Look at the peer's load and at the network between the
            two; larger batches (SYNC_BATCH_SIZE) and a shorter SYNC_INTERVAL_SECONDS help. Don't
            stop {{ $labels.instance }} before it has caught up: drain it first.
          runbook: docs/replication.md

      # A peer's series begin with its membership. What it refused before the first scrape is offered
      # again, and counted again.
      - alert: KmsRecordsNotTaken
        expr: >-
          increase(nova_kms_peer_records_rejected_total[1h])
          + increase(nova_kms_peer_records_skipped_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.peer }} does not take some records of {{ $labels.instance }}.'
          description: >-
            The two differ in these. Compare their limits (MAX_KV_VALUE_SIZE_BYTES,
            MAX_SYNC_PAYLOAD_BYTES) and their clocks; the outcomes of merges on the peer name the
            reason.
          runbook: docs/replication.md#what-is-checked

      - alert: KmsClockSkew
        expr: >-
          sum by (cluster, instance) (increase(nova_kms_merge_records_total{outcome="future_timestamp"}[10m])) > 0
          or sum by (cluster, instance) (increase(nova_kms_refusals_total{caller="peer",reason="proof_wrong_time"}[10m])) > 0
          or sum by (cluster, instance) (nova_kms_tick_last_timestamp_seconds - time()) > 10
          or sum by (cluster, instance) (abs(nova_kms_clock_offset_seconds)) > 5
        labels:
          severity: warning
        annotations:
          summary: The clock of {{ $labels.instance }}, or of a peer of it, is wrong.
          description: >-
            Records or requests came from what is another time by its clock. Compare the clocks of
            all nodes, and set right the one that differs: whose clock is ahead wins over others'
            writes.
          runbook: docs/operate.md#what-it-needs

      - alert: KmsVersionsDiffer
        expr: count by (cluster) (count by (cluster, version) (nova_kms_build_info)) > 1
        for: 6h
        labels:
          severity: info
        annotations:
          summary: The KMS {{ $labels.cluster }} has run {{ $value }} versions for six hours.
          description: An upgrade was not finished.
          runbook: docs/upgrade.md

  - name: nova-kms-requests
    rules:
      - alert: KmsRequestsFailing
        expr: >-
          instance:nova_kms_app_requests_failed:rate5m
          / instance:nova_kms_app_requests:rate5m > 0.01
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} is open, and answers {{ $value | humanizePercentage }} of the
            apps' requests with 5xx.
          description: >-
            500 is a fault of the node: its log has more, by the X-Request-Id that the app got. 503
            means that the chain or the TEE was away just then.
          runbook: docs/app-api.md

      - alert: KmsRequestsSlow
        expr: instance:nova_kms_app_request_duration_seconds:p99_5m > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            One in a hundred requests of apps to {{ $labels.instance }} takes over
            {{ $value | humanizeDuration }}.
          description: >-
            Look at the CPU and garbage collections, whether native code does the arithmetic, and how
            long the chain takes: an app that was not seen before is looked up there.
          runbook: docs/benchmarks.md

      # Five times the day's usual, and enough to matter.
      - alert: KmsRefusalsSurge
        expr: >-
          sum by (cluster, caller, reason) (rate(nova_kms_refusals_total{reason!="gate_closed"}[5m])) > 1
          and sum by (cluster, caller, reason) (rate(nova_kms_refusals_total{reason!="gate_closed"}[5m]))
          > 5 * sum by (cluster, caller, reason) (rate(nova_kms_refusals_total{reason!="gate_closed"}[1d]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanize }} callers a second are refused: {{ $labels.caller }}, {{ $labels.reason }}.'
          description: >-
            A new version of an app that does it wrong, an app that was revoked and goes on, or
            an attempt to guess. The audit log has address and wallet of those that proved one.
          runbook: docs/audit.md

      # Any denial matters: a correct app does not ask for what its own policy forbids.
      - alert: KmsPolicyDenied
        expr: sum by (cluster, part) (increase(nova_kms_policy_denied_total[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: A key policy's '{{ $labels.part }}' denied requests in {{ $labels.cluster }}.
          description: >-
            Nothing was signed or derived. An app has exhausted its budget, has a bug or is under
            attack, or a new version asked for a restricted key. Search the audit log for
            policy_denied to find the app and the key, and tell the app's team.
          runbook: docs/policies.md#when-requests-are-denied

  - name: nova-kms-store
    rules:
      - alert: KmsAppNearlyFull
        expr: max by (cluster) (nova_kms_store_apps{fullness="nearly_full"}) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} apps of the KMS {{ $labels.cluster }} use 95 % or more of what they may store.'
          description: >-
            Their writes will be refused with 507. Let their developers delete data, or raise
            MAX_APP_STORAGE_BYTES on every node. The audit log shows who writes.
          runbook: docs/app-api.md

      - alert: KmsStoreNearlyFull
        expr: >-
          (nova_kms_store_bytes + nova_kms_store_set_aside_bytes)
          > 0.9 * nova_kms_store_limit_bytes
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The records of the node {{ $labels.instance }} of the KMS {{ $labels.cluster }} take over 90 % of what they may.
          description: >-
            At the limit it refuses writes of every app with 507, and records of other nodes, so that
            it lacks them. Raise KMS_MAX_STORE_BYTES, with -Xmx, on one node after the other.
          runbook: docs/operate.md

      - alert: KmsWritesRefusedForSpace
        expr: >-
          sum by (cluster) (increase(nova_kms_app_requests_failed_total{status="507"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: Apps of the KMS {{ $labels.cluster }} got 507 for writes.
          description: >-
            They are over MAX_APP_STORAGE_BYTES, or all of them over KMS_MAX_STORE_BYTES; nothing that was stored is lost. The audit log names
            them. Let them delete data, or raise the limit on every node.
          runbook: docs/app-api.md

      - alert: KmsRequestsWithoutMemory
        expr: >-
          sum by (cluster, instance) (increase(nova_kms_exchanges_failed_total{cause="memory"}[10m])) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The node {{ $labels.instance }} of the KMS {{ $labels.cluster }} refuses requests, since the memory for bodies and answers is taken.
          description: >-
            Many clients together fill KMS_REQUEST_MEMORY_BYTES; one alone gets only its share. Where
            it is honest traffic, raise it, with -Xmx; else stop it in front of the node.
          runbook: docs/deploy-front.md

      # All data is in the heap. Old generations have a limit that counts, others may have none (-1).
      - alert: KmsMemoryNearlyFull
        expr: >-
          sum by (cluster, instance) (jvm_memory_used_bytes{job="nova-kms",area="heap"})
          / sum by (cluster, instance) (jvm_memory_max_bytes{job="nova-kms",area="heap"} > 0) > 0.9
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap.'
          description: >-
            When it is out of memory it ends, and so will the others, which hold the same data. Raise
            -Xmx on one node after the other; compare with nova_kms_store_bytes whether it is data.
          runbook: docs/operate.md#what-it-needs

  - name: nova-kms-attestation
    rules:
      - alert: KmsSecretRefused
        expr: >-
          sum by (cluster, instance)
          (increase(nova_kms_attestations_total{result!="allowed"}[10m])) > 0
          and on (cluster, instance) nova_kms_attestation_required == 1
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} handed no master secret over: the other node proved no allowed image.'
          description: >-
            Either a node of an image that is not allowed was started, or somebody tries to get the
            secret. Events attestation.request and attestation.answer of the audit log name the node,
            its image and the reason.
          runbook: docs/upgrade.md#where-images-have-to-prove-themselves

      - alert: KmsImageNotProven
        expr: >-
          nova_kms_attestation_required == 1
          and on (cluster, instance) nova_kms_attestation_image_known == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} can''t prove what it runs.'
          description: >-
            It serves on, and can neither give the master secret to a node of its own image nor get it
            after a restart. node.attestation.problem in /status says why; an enclave in debug mode
            never can.
          runbook: docs/secure.md#the-secret-only-to-the-same-program

  - name: nova-kms-custody
    rules:
      # What a node knows of rehearsals ends with its process: the range keeps it. max_over_time and
      # max skip what is no number.
      - alert: KmsCustodyNotRehearsed
        expr: >-
          max by (cluster) (nova_kms_custody_custodians) > 0
          unless on (cluster)
          time() - max by (cluster)
          (max_over_time(nova_kms_custody_rehearsal_timestamp_seconds[90d])) < 90 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'No rehearsal of {{ $labels.cluster }}''s custody is known from the last 90 days.'
          description: >-
            Whether the custodians could bring the master secret back is unknown. Have as many of
            them as are needed give their shares with --rehearse to one node. Where Prometheus keeps
            less than 90 days, a restart of the nodes lets it forget earlier.
          runbook: docs/custody.md#rehearse

      - alert: KmsCustodyFileMissing
        expr: >-
          (nova_kms_custody_custodians > 0
          and on (cluster, instance) nova_kms_gate_state{state="open"} == 1)
          unless on (cluster, instance) nova_kms_custody_file_timestamp_seconds > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} serves, and has no custody file.'
          description: >-
            It could not make one: GET /custody says why, mostly that the TEE did not sign or the
            chain did not tell its id. Files that were fetched before stay good.
          runbook: docs/custody.md#the-file

  - name: nova-kms-journal
    rules:
      # A node forgets its last backup when it restarts, so Prometheus' history stands in for it. A
      # cluster that never makes a backup has only NaN, which satisfies no comparison.
      - alert: KmsBackupOld
        expr: time() - max by (cluster) (max_over_time(nova_kms_backup_timestamp_seconds[30d])) > 26 * 3600
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'No node of {{ $labels.cluster }} has made a backup for more than 26 hours.'
          description: >-
            If all nodes lose their data, everything written since the last backup is lost. Check
            the job that runs "nova-kms node backup". Adjust this rule if you back up less often.
          runbook: docs/steer.md#backups

      - alert: KmsJournalNotWriting
        expr: >-
          max by (cluster, instance)
          (nova_kms_journal_state{state=~"full|no_segment|failed"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The journal of {{ $labels.instance }} takes no records, so the node takes no writes.'
          description: >-
            It still answers reads. nova_kms_journal_state says why. full: make room on the disk of
            KMS_DATA_DIR, and it goes on by itself. no_segment: look at the disk and at the rights of
            the directory. failed: look at the disk, and restart the node.
          runbook: docs/recover.md#a-journal-that-cant-be-used

      - alert: KmsJournalLagging
        expr: >-
          nova_kms_journal_queued_records > 0
          and on (cluster, instance)
          time() - nova_kms_journal_sync_timestamp_seconds > 30
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} records wait for the disk of {{ $labels.instance }}.'
          description: >-
            No sync of its journal has ended for 30 seconds, and writes wait for one. Look at the disk
            of KMS_DATA_DIR, and at what else writes to it.
          runbook: docs/operate.md#the-journals-disk

  - name: nova-kms-certificates
    rules:
      - alert: KmsCertificateExpiresSoon
        expr: nova_kms_tls_certificate_expiry_timestamp_seconds - time() < 7 * 86400 > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The TLS certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.'
          description: >-
            Write a renewed key store over the old one. The node loads it within seconds, without a
            restart.
          runbook: docs/certificates.md#renew-a-certificate

      # Prometheus itself rejects an expired certificate, so the rule uses the last value that it read.
      - alert: KmsCertificateExpired
        expr: time() - last_over_time(nova_kms_tls_certificate_expiry_timestamp_seconds[1d]) > 0
        labels:
          severity: critical
        annotations:
          summary: 'The TLS certificate of {{ $labels.instance }} has expired.'
          description: >-
            Apps and peers cannot connect, and the node is not ready. Write a renewed key store over the
            old one. Do not restart the node: it loads the file within seconds.
          runbook: docs/certificates.md#renew-a-certificate

      - alert: KmsCertificateNotLoaded
        expr: nova_kms_tls_reload_failed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} cannot load its TLS key store.'
          description: >-
            The node keeps its current certificate, but would have none after a restart. Its log says
            what is wrong with the file.
          runbook: docs/certificates.md#if-the-new-file-is-bad

  - name: nova-kms-libraries
    rules:
      - alert: KmsCryptoFallback
        expr: nova_kms_crypto_native == 0
        for: 5m
        labels:
          severity: info
        annotations:
          summary: '{{ $labels.instance }} does {{ $labels.part }} without native code.'
          description: >-
            It serves, several times slower, with Bouncy Castle or Java's own. The WAR has all native
            libraries for Linux on x86-64 with glibc: see the log at the start for why they did not
            load.
          runbook: docs/benchmarks.md

  - name: nova-kms-logs
    rules:
      - alert: KmsLogNotWritten
        expr: nova_kms_log_failing == 1 or increase(nova_kms_log_lines_lost_total[15m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.log }} log of {{ $labels.instance }} is blocked or loses lines.
          description: >-
            Check that the process's output is being read, and that the disk of the log has space.
            With KMS_AUDIT_REQUIRED=true, the node refuses apps until it can write its audit log.
          runbook: docs/audit.md#if-the-log-cannot-be-written
