openapi: 3.1.0
info:
  title: Matriarch REST API
  version: '1'
  license: {name: Apache 2.0, identifier: Apache-2.0}
  description: |
    Every agent serves this API on `restapi.listen`. It includes the API of Patroni 4.1.

    - Messages are plain text with the content type `text/html`, as in Patroni. Some errors are an HTML page.
    - A GET of an unknown path outside `/console` is a health check, chosen by the words in the path: `/healthz` is
      `/health`. Without such a word it returns 503. HEAD and OPTIONS are health checks on those paths too.
    - Any other method that is not listed for a path returns 501.
    - The schemas list the fields of this release. Clients should ignore fields that a later release adds.
servers:
  - url: '{scheme}://{address}'
    variables:
      scheme: {default: https, enum: [https, http]}
      address: {default: 'localhost:8008'}
security: []
tags:
  - name: Health
    description: Checks for load balancers. They never wait for PostgreSQL or the store.
  - name: State
    description: The state of a member or the cluster.
  - name: Changes
    description: Operations on a member or the cluster.
  - name: Compatibility
    description: Routes of Patroni that have no effect.
  - name: Internal
    description: >-
      Only for Matriarch's own agents, routers, commands and console. Their large documents are described down to
      their sections. Scripts should use the JSON output of the commands.
paths:
  /primary:
    get:
      tags: [Health]
      summary: Passes on the holder of the leader lock, except in a standby cluster
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: &statusOnly
      tags: [Health]
      summary: The same check as GET, with its parameters, but without a body
      responses:
        '200': {description: The check passed.}
        '503': {description: The check failed.}
    options: *statusOnly
  /: {$ref: '#/paths/~1primary'}
  /read-write: {$ref: '#/paths/~1primary'}
  /master: {$ref: '#/paths/~1primary'}
  /leader:
    get:
      tags: [Health]
      summary: Passes on the holder of the leader lock
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /standby-leader:
    get:
      tags: [Health]
      summary: Passes on the leader of a standby cluster
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /standby_leader: {$ref: '#/paths/~1standby-leader'}
  /replica:
    get:
      tags: [Health]
      summary: Passes on a running replica without the tag noloadbalance
      parameters:
        - $ref: '#/components/parameters/lag'
        - $ref: '#/components/parameters/replication_state'
        - $ref: '#/components/parameters/tags'
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /read-only:
    get:
      tags: [Health]
      summary: Passes on the leader and wherever /replica passes
      parameters:
        - $ref: '#/components/parameters/lag'
        - $ref: '#/components/parameters/replication_state'
        - $ref: '#/components/parameters/tags'
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /sync:
    get:
      tags: [Health]
      summary: Passes on a synchronous standby
      parameters:
        - $ref: '#/components/parameters/lag'
        - $ref: '#/components/parameters/replication_state'
        - $ref: '#/components/parameters/tags'
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /synchronous: {$ref: '#/paths/~1sync'}
  /quorum:
    get:
      tags: [Health]
      summary: Passes on a quorum standby
      parameters:
        - $ref: '#/components/parameters/lag'
        - $ref: '#/components/parameters/replication_state'
        - $ref: '#/components/parameters/tags'
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /async:
    get:
      tags: [Health]
      summary: Passes on a replica that is neither a synchronous nor a quorum standby
      parameters:
        - $ref: '#/components/parameters/lag'
        - $ref: '#/components/parameters/replication_state'
        - $ref: '#/components/parameters/tags'
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /asynchronous: {$ref: '#/paths/~1async'}
  /read-only-sync:
    get:
      tags: [Health]
      summary: Passes on the leader and on a synchronous standby
      parameters:
        - $ref: '#/components/parameters/lag'
        - $ref: '#/components/parameters/replication_state'
        - $ref: '#/components/parameters/tags'
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /read-only-synchronous: {$ref: '#/paths/~1read-only-sync'}
  /read-only-quorum:
    get:
      tags: [Health]
      summary: Passes on the leader and on a quorum standby
      parameters:
        - $ref: '#/components/parameters/lag'
        - $ref: '#/components/parameters/replication_state'
        - $ref: '#/components/parameters/tags'
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /health:
    get:
      tags: [Health]
      summary: Passes on a member whose PostgreSQL was seen running within ttl
      parameters:
        - $ref: '#/components/parameters/tags'
      responses:
        '200': {$ref: '#/components/responses/Passed'}
        '503': {$ref: '#/components/responses/Failed'}
    head: *statusOnly
    options: *statusOnly
  /liveness:
    get:
      tags: [Health]
      summary: Passes while the agent's HA loop runs
      responses:
        '200':
          description: The loop runs, or the cluster is paused.
        '503':
          description: The loop is overdue by ttl on a primary, or by twice ttl elsewhere.
  /readiness:
    get:
      tags: [Health]
      summary: Passes on the leader and on a streaming replica with little lag
      parameters:
        - name: lag
          in: query
          description: The largest lag, such as 16MB. The default is maximum_lag_on_failover.
          schema: {type: string}
        - name: mode
          in: query
          description: With `write`, received WAL is compared instead of replayed WAL.
          schema: {type: string}
      responses:
        '200':
          description: The check passed.
        '503':
          description: The check failed.
  /member-readiness:
    get:
      tags: [Health]
      summary: Passes once this member has caught up and the live members reach it
      responses:
        '200':
          description: The member is ready.
          content: {application/json: {schema: {$ref: '#/components/schemas/MemberReadiness'}}}
        '503':
          description: The member is not ready.
          content: {application/json: {schema: {$ref: '#/components/schemas/MemberReadiness'}}}
  /patroni:
    get:
      tags: [State]
      summary: This member's status
      parameters:
        - name: max_age
          in: query
          description: Refreshes an observation that is older than this many milliseconds.
          schema: {type: integer}
        - name: wait
          in: query
          description: Milliseconds to wait for that refresh. The default is 100, and the maximum 1000.
          schema: {type: integer}
      responses:
        '200':
          description: The last observation of PostgreSQL, served from memory.
          content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /cluster:
    get:
      tags: [State]
      summary: All members, with role and lag
      responses:
        '200':
          description: The cluster as the store has it.
          content: {application/json: {schema: {$ref: '#/components/schemas/Cluster'}}}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /history:
    get:
      tags: [State]
      summary: The timeline history
      responses:
        '200':
          description: One entry for each finished timeline.
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/HistoryEntry'}}}}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /events:
    get:
      tags: [State]
      summary: The event journal
      security: [{basic: []}, {}]
      parameters:
        - name: since
          in: query
          description: Omits events before this time, such as 2026-12-22T03:04:10Z.
          schema: {type: string}
        - name: limit
          in: query
          description: Returns only this many of the newest events.
          schema: {type: integer}
      responses:
        '200':
          description: This member's events and the recent events of the others, oldest first.
          content: {application/json: {schema: {type: array, items: {$ref: '#/components/schemas/Event'}}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /metrics:
    get:
      tags: [State]
      summary: Metrics for Prometheus
      responses:
        '200':
          description: The metrics in the text format of Prometheus.
          content: {text/plain: {schema: {type: string}}}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /config:
    get:
      tags: [State]
      summary: The dynamic configuration
      security: [{basic: []}, {}]
      responses:
        '200':
          description: The keys that are set. Defaults are omitted.
          content: {application/json: {schema: {$ref: '#/components/schemas/Config'}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '502':
          description: The cluster has no valid configuration.
          content: {text/html: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Unavailable'}
    patch:
      tags: [Changes]
      summary: Change keys of the dynamic configuration
      description: >-
        Merges the body into the configuration. Null removes a key. One invalid value rejects the whole change.
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Config'}}}
      responses:
        '200':
          description: The new configuration.
          content: {application/json: {schema: {$ref: '#/components/schemas/Config'}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          description: The configuration was changed concurrently.
          content: {text/html: {schema: {type: string}}}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '412':
          description: A site switchover forbids the removal of standby_cluster.
          content: {text/html: {schema: {type: string}}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
    put:
      tags: [Changes]
      summary: Replace the dynamic configuration
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Config'}}}
      responses:
        '200':
          description: The new configuration.
          content: {application/json: {schema: {$ref: '#/components/schemas/Config'}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '412':
          description: A site switchover forbids the removal of standby_cluster.
          content: {text/html: {schema: {type: string}}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '502':
          description: The store did not confirm the change.
          content: {text/html: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Unavailable'}
  /switchover:
    post:
      tags: [Changes]
      summary: Move the primary role away from a healthy leader
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Switchover'}}}
      responses:
        '200':
          description: A new leader runs. The message names it, and it may differ from the candidate.
          content: {text/html: {schema: {type: string}}}
        '202':
          description: The switchover is scheduled.
          content: {text/html: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '412':
          description: The leader does not match, no candidate is eligible, or an open operation forbids a promotion.
          content: {text/html: {schema: {type: string}}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: The time is invalid or in the past.
          content: {text/html: {schema: {type: string}}}
        '500': {$ref: '#/components/responses/InternalError'}
        '503':
          description: The operation failed, or its result is not known yet. Read /cluster before you retry.
          content: {text/html: {schema: {type: string}}}
    delete:
      tags: [Changes]
      summary: Cancel the scheduled switchover
      security: [{basic: []}]
      responses:
        '200':
          description: It is cancelled.
          content: {text/html: {schema: {type: string}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: No switchover is scheduled.
          content: {text/html: {schema: {type: string}}}
        '409':
          description: The request was changed concurrently.
          content: {text/html: {schema: {type: string}}}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /failover:
    post:
      tags: [Changes]
      summary: Promote a member, even if there is no leader
      description: Commits that the candidate has not received can be lost.
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Failover'}}}
      responses:
        '200':
          description: A new leader runs. The message names it, and it may differ from the candidate.
          content: {text/html: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '412':
          description: The leader does not match, no candidate is eligible, or an open operation forbids a promotion.
          content: {text/html: {schema: {type: string}}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503':
          description: The operation failed, or its result is not known yet. Read /cluster before you retry.
          content: {text/html: {schema: {type: string}}}
  /restart:
    post:
      tags: [Changes]
      summary: Restart this member's PostgreSQL
      security: [{basic: []}]
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/Restart'}}}
      responses:
        '200':
          description: PostgreSQL has restarted.
          content: {text/html: {schema: {type: string}}}
        '202':
          description: The restart is scheduled.
          content: {text/html: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          description: Another restart is already scheduled.
          content: {text/html: {schema: {type: string}}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: The time is invalid or in the past.
          content: {text/html: {schema: {type: string}}}
        '500':
          description: A restart cannot be scheduled during a pause, or an internal error occurred.
          content: {text/html: {schema: {type: string}}}
        '503':
          description: A condition is not met, the member is busy, or the restart failed.
          content: {text/html: {schema: {type: string}}}
    delete:
      tags: [Changes]
      summary: Cancel this member's scheduled restart
      security: [{basic: []}]
      responses:
        '200':
          description: It is cancelled.
          content: {text/html: {schema: {type: string}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: No restart is scheduled.
          content: {text/html: {schema: {type: string}}}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /reload:
    post:
      tags: [Changes]
      summary: Reload this member's configuration file
      security: [{basic: []}]
      responses:
        '202':
          description: The reload is scheduled. The agent's log reports an invalid file.
          content: {text/html: {schema: {type: string}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /reinitialize:
    post:
      tags: [Changes]
      summary: Clone this replica again
      security: [{basic: []}]
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/Reinitialize'}}}
      responses:
        '200':
          description: The clone has started.
          content: {text/html: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503':
          description: This member is the leader or is busy, or the cluster has no leader.
          content: {text/html: {schema: {type: string}}}
  /sigterm:
    post:
      tags: [Compatibility]
      summary: Does nothing, as with Patroni on Linux
      security: [{basic: []}]
      responses:
        '202':
          description: The agent keeps running.
          content: {text/html: {schema: {type: string}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /mpp:
    post:
      tags: [Compatibility]
      summary: Does nothing, because Citus is not supported
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {type: object}}}
      responses:
        '200':
          description: The body was ignored.
          content: {text/html: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /citus: {$ref: '#/paths/~1mpp'}
  /failsafe:
    get:
      tags: [State]
      summary: The members that failsafe mode asks
      responses:
        '200':
          description: The API URL of each member.
          content: {application/json: {schema: {type: object, additionalProperties: {type: string}}}}
        '500': {$ref: '#/components/responses/InternalError'}
        '502':
          description: The cluster has no failsafe members.
          content: {text/html: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [Internal]
      x-internal: true
      summary: Promise the leader not to join a leader race for a time
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/FailsafeRequest'}}}
      responses:
        '200':
          description: Promised. The header `lsn` has the WAL position, if it is known.
          content: {text/html: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500':
          description: This member is a leader itself, or an internal error occurred.
          content: {text/html: {schema: {type: string}}}
        '502':
          description: Failsafe mode is disabled, or the embedded store does not list a lease of this leader.
          content: {text/html: {schema: {type: string}}}
        '503': {$ref: '#/components/responses/Unavailable'}
  /cut:
    post:
      tags: [Internal]
      x-internal: true
      summary: Stop receiving WAL from earlier leaders, and vote
      description: >-
        Needs no authorization if the store shows the same lock and a pending vote, so access rules cannot block a
        failover.
      security: [{basic: []}, {}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/CutRequest'}}}
      responses:
        '200':
          description: The WAL position after the cut.
          content: {application/json: {schema: {$ref: '#/components/schemas/Vote'}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          description: The member does not vote. The message says why.
          content: {text/html: {schema: {type: string}}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /reach:
    get:
      tags: [Internal]
      x-internal: true
      summary: Call a member, and report whether it answered
      parameters:
        - name: member
          in: query
          required: true
          description: The name of a member.
          schema: {type: string}
        - name: raft
          in: query
          description: The address of its Raft peer, which must then accept a connection too.
          schema: {type: string}
      responses:
        '200':
          description: The result of the call.
          content:
            application/json:
              schema: {type: object, required: [reached], properties: {reached: {type: boolean}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /reconnect:
    post:
      tags: [Internal]
      x-internal: true
      summary: Replace a stalled replication connection
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ReconnectRequest'}}}
      responses:
        '202':
          description: The standby reconnects.
          content: {text/html: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          description: The connection stays.
          content: {text/html: {schema: {type: string}}}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /route:
    get:
      tags: [Internal]
      x-internal: true
      summary: Where routers send clients
      parameters:
        - name: known
          in: query
          description: >-
            Waits up to 2 s for a report with a tag other than this one, and on the leader for at most a third of its
            proof. Beyond 512 waiting requests, the oldest one of the busiest address is answered early.
          schema: {type: string}
        - name: from
          in: query
          description: The router's address, to be checked against pg_hba.conf.
          schema: {type: string}
        - $ref: '#/components/parameters/lag'
        - $ref: '#/components/parameters/replication_state'
        - $ref: '#/components/parameters/tags'
      responses:
        '200':
          description: The current report.
          content: {application/json: {schema: {$ref: '#/components/schemas/Route'}}}
        '503': {$ref: '#/components/responses/Unavailable'}
  /doctor:
    get:
      tags: [Internal]
      x-internal: true
      summary: This member's data for matriarch doctor
      security: [{basic: []}, {}]
      responses:
        '200':
          description: Without credentials, texts that could hold a password are summarized.
          content: {application/json: {schema: {$ref: '#/components/schemas/Doctor'}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /site:
    get:
      tags: [Internal]
      x-internal: true
      summary: The state for site-switchover, demote-cluster and promote-cluster
      security: [{basic: []}, {}]
      responses:
        '200':
          description: The state of this cluster.
          content: {application/json: {schema: {$ref: '#/components/schemas/Site'}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
    post:
      tags: [Internal]
      x-internal: true
      summary: Request a step of those commands
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/SiteRequest'}}}
      responses:
        '200':
          description: The result of the action CHECK, or a message that the request is stored.
          content:
            application/json: {schema: {$ref: '#/components/schemas/SiteCheck'}}
            text/html: {schema: {type: string}}
        '400': {$ref: '#/components/responses/BadRequest'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          description: The configuration or the site switchover has changed meanwhile.
          content: {text/html: {schema: {type: string}}}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '412':
          description: The step is not possible now.
          content: {text/html: {schema: {type: string}}}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /console:
    get:
      tags: [Internal]
      x-internal: true
      summary: The console's page
      description: The path `/console/` redirects here with 302.
      security: [{basic: []}, {}]
      responses:
        '200':
          description: The page.
          content: {text/html: {schema: {type: string}}}
        '304':
          description: The ETag matches.
        '401': {$ref: '#/components/responses/Unauthorized'}
  /console/{file}:
    get:
      tags: [Internal]
      x-internal: true
      summary: A file of the console
      security: [{basic: []}, {}]
      parameters:
        - name: file
          in: path
          required: true
          description: The file name.
          schema: {type: string}
      responses:
        '200':
          description: The file.
          content:
            text/html: {schema: {type: string}}
            text/javascript: {schema: {type: string}}
            text/css: {schema: {type: string}}
            text/plain: {schema: {type: string}}
            image/svg+xml: {schema: {type: string}}
        '304':
          description: The ETag matches.
        '401': {$ref: '#/components/responses/Unauthorized'}
        '404': {$ref: '#/components/responses/ConsoleError'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /console/stream:
    get:
      tags: [Internal]
      x-internal: true
      summary: Follow the state of the console
      security: [{basic: []}, {}]
      responses:
        '200':
          description: Server-sent events.
          content: {text/event-stream: {schema: {type: string}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '503': {$ref: '#/components/responses/ConsoleError'}
  /console/state:
    get:
      tags: [Internal]
      x-internal: true
      summary: Everything that the console shows
      security: [{basic: []}, {}]
      responses:
        '200':
          description: The state.
          content: {application/json: {schema: {$ref: '#/components/schemas/ConsoleState'}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /console/member:
    get:
      tags: [Internal]
      x-internal: true
      summary: This member's part of that state
      security: [{basic: []}, {}]
      parameters:
        - name: max_age
          in: query
          description: The oldest acceptable observation, in milliseconds.
          schema: {type: integer}
      responses:
        '200':
          description: The status, with the section console.
          content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /console/samples:
    get:
      tags: [Internal]
      x-internal: true
      summary: This member's recent lag and WAL rate
      security: [{basic: []}, {}]
      responses:
        '200':
          description: The samples.
          content: {application/json: {schema: {$ref: '#/components/schemas/Samples'}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /console/curves:
    get:
      tags: [Internal]
      x-internal: true
      summary: The samples of all members
      security: [{basic: []}, {}]
      responses:
        '200':
          description: The merged samples.
          content: {application/json: {schema: {$ref: '#/components/schemas/Curves'}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /console/outage:
    get:
      tags: [Internal]
      x-internal: true
      summary: Explain a past failover
      security: [{basic: []}, {}]
      parameters:
        - name: 'n'
          in: query
          description: The number of the failover. The default is 1.
          schema: {type: integer}
        - name: zone
          in: query
          description: A time zone, such as Europe/Berlin.
          schema: {type: string}
      responses:
        '200':
          description: The text of matriarch explain failover.
          content: {application/json: {schema: {$ref: '#/components/schemas/Explanation'}}}
        '400': {$ref: '#/components/responses/ConsoleError'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /console/assessment:
    get:
      tags: [Internal]
      x-internal: true
      summary: This member's view, for explain and doctor while the store does not answer them
      security: [{basic: []}, {}]
      parameters:
        - name: zone
          in: query
          description: A time zone, such as Europe/Berlin.
          schema: {type: string}
      responses:
        '200':
          description: The assessment and the findings of the automatic checks.
          content: {application/json: {schema: {$ref: '#/components/schemas/MemberView'}}}
        '400': {$ref: '#/components/responses/ConsoleError'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
  /console/plan:
    post:
      tags: [Internal]
      x-internal: true
      summary: Predict the result of an action
      description: Needs console.actions.
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Action'}}}
      responses:
        '200':
          description: The plan.
          content: {application/json: {schema: {$ref: '#/components/schemas/Plan'}}}
        '400': {$ref: '#/components/responses/ConsoleError'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/ConsoleError'}
        '409': {$ref: '#/components/responses/ConsoleError'}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/ConsoleError'}
  /console/action:
    post:
      tags: [Internal]
      x-internal: true
      summary: Start an action
      description: Needs console.actions.
      security: [{basic: []}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Action'}}}
      responses:
        '202':
          description: The action has started.
          content: {application/json: {schema: {$ref: '#/components/schemas/ActionId'}}}
        '400': {$ref: '#/components/responses/ConsoleError'}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '403': {$ref: '#/components/responses/ConsoleError'}
        '409': {$ref: '#/components/responses/ConsoleError'}
        '411': {$ref: '#/components/responses/LengthRequired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/ConsoleError'}
    get:
      tags: [Internal]
      x-internal: true
      summary: The progress of an action
      security: [{basic: []}, {}]
      parameters:
        - name: id
          in: query
          description: The id that this agent returned for the action.
          schema: {type: string}
      responses:
        '200':
          description: The progress.
          content: {application/json: {schema: {$ref: '#/components/schemas/ActionProgress'}}}
        '401': {$ref: '#/components/responses/Unauthorized'}
        '404': {$ref: '#/components/responses/ConsoleError'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/Unavailable'}
components:
  securitySchemes:
    basic:
      type: http
      scheme: basic
      description: >-
        The credentials of `restapi.authentication`. If that key is unset, no route asks for them. Reads that list
        this scheme need it only with `restapi.authenticate_reads`.
    certificate:
      type: mutualTLS
      description: >-
        Needed in addition for changes with `restapi.verify_client: optional`, and for all requests with `required`.
  parameters:
    lag:
      name: lag
      in: query
      description: The largest lag of a replica, in bytes or with a unit, such as 16MB. An invalid value is ignored.
      schema: {type: string}
    replication_state:
      name: replication_state
      in: query
      description: The state that a replica must have, such as streaming.
      schema: {type: string}
    tags:
      name: tags
      in: query
      description: Tags that the member must have, each written as tag_NAME=VALUE.
      style: form
      explode: true
      schema: {type: object, propertyNames: {pattern: ^tag_}, additionalProperties: {type: string}}
  responses:
    Passed:
      description: The check passed.
      content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}
    Failed:
      description: The check failed.
      content: {application/json: {schema: {$ref: '#/components/schemas/Status'}}}
    BadRequest:
      description: The body or a parameter is invalid.
      content: {text/html: {schema: {type: string}}}
    Unauthorized:
      description: The credentials are missing or wrong.
      content: {text/html: {schema: {type: string}}}
    Forbidden:
      description: The client is not on the allowlist, lacks a certificate, or is a page of another web site.
      content: {text/html: {schema: {type: string}}}
    LengthRequired:
      description: The request has no body.
      content: {text/html: {schema: {type: string}}}
    TooLarge:
      description: >-
        The body exceeds 1 MiB or 50,000 JSON tokens, or the resulting configuration is too large for the store.
        For `/cut` the limit is 8 KiB.
      content: {text/html: {schema: {type: string}}}
    InternalError:
      description: An internal error occurred. See the agent's log.
      content: {text/html: {schema: {type: string}}}
    Unavailable:
      description: >-
        The store does not respond, or the agent is starting or overloaded. A change that the store did not confirm may
        still take effect.
      content: {text/html: {schema: {type: string}}}
    ConsoleError:
      description: The request was refused.
      content:
        application/json: {schema: {$ref: '#/components/schemas/Error'}}
        text/html: {schema: {type: string}}
  schemas:
    Status:
      type: object
      additionalProperties: false
      required: [state, role, dcs_last_seen, patroni]
      properties:
        state:
          type: string
          description: The state of PostgreSQL, such as running, starting, stopped, creating replica or unknown.
        role: {type: string, enum: [primary, replica, standby_leader, demoted, promoted, uninitialized]}
        postmaster_start_time: {type: string}
        server_version: {type: integer, description: As in server_version_num.}
        xlog: {$ref: '#/components/schemas/Wal'}
        timeline: {type: [integer, 'null']}
        sync_standby: {type: boolean, description: Present only if true.}
        quorum_standby: {type: boolean, description: Present only if true.}
        replication_state: {type: string, description: Such as streaming or in archive recovery.}
        replication: {type: array, items: {$ref: '#/components/schemas/WalSender'}}
        pause: {type: boolean, description: Present while the cluster is paused.}
        cluster_unlocked:
          type: boolean
          description: Present if there is no leader, or after ttl without the store.
        failsafe_mode_is_active: {type: boolean, description: Present only if true.}
        dcs_last_seen: {type: integer, description: The last contact with the store in Unix seconds.}
        site: {type: string}
        tags: {type: object}
        database_system_identifier: {type: string}
        pending_restart: {type: boolean, description: Present if a changed parameter needs a restart.}
        pending_restart_reason: {type: object, additionalProperties: {$ref: '#/components/schemas/ParameterChange'}}
        scheduled_restart: {$ref: '#/components/schemas/ScheduledRestart'}
        watchdog_failed:
          type: boolean
          description: Present if the guard or the watchdog device cannot protect a primary.
        problem: {type: string, description: The kind of this member's fault. It has no text from a file or a program.}
        patroni: {$ref: '#/components/schemas/Identity'}
        matriarch: {$ref: '#/components/schemas/AgentStatus'}
        console: {type: object, description: Only in /console/member.}
    Identity:
      type: object
      additionalProperties: false
      required: [version, scope, name]
      properties:
        version: {type: string, description: The compatible Patroni version.}
        scope: {type: string, description: The cluster name.}
        name: {type: string, description: The member name.}
    AgentStatus:
      type: object
      additionalProperties: false
      required: [version]
      properties:
        version: {type: string, description: The version of Matriarch.}
        leader_lease: {type: number, description: The length of this member's leader lease in seconds.}
        leader_lease_reason: {type: string, description: Why the lease was lengthened.}
        failover_delay:
          type: number
          description: Only on the leader. The seconds until a failover begins if its machine is lost now.
        failover_delay_max:
          type: number
          description: The same if only its agent fails, and the machine still answers.
        cpu_starved: {type: boolean, description: Present if the agent has lacked CPU in the last two minutes.}
        data_volume: {type: string, enum: [writable, full, hanging], description: Absent if unknown.}
        stalled_recently: {type: boolean, description: Present only if true.}
        lock_expired: {type: boolean, description: Present if this member's leader lock has expired.}
        suspended: {type: boolean, description: Present while the guard has suspended PostgreSQL.}
        orphaned_backends:
          type: boolean
          description: Present if backends that may write have outlived the postmaster.
        group_identity: {type: string, description: The identity of the Raft group; absent with an external etcd.}
        removal_pending: {type: boolean, description: Present until the agent has applied a matriarch remove.}
        logical_slots:
          type: object
          additionalProperties: {type: boolean}
          description: A replica's copies of logical slots, and whether each is safe for a failover.
        required_slots:
          type: object
          additionalProperties: {type: boolean}
          description: The primary's logical slots that a switchover candidate needs.
        slot_sync_unset:
          type: array
          items: {type: string}
          description: The settings that a replica lacks for synchronizing slots.
    Wal:
      description: WAL positions in bytes. A primary has only location, and a replica has the other fields.
      type: object
      additionalProperties: false
      properties:
        location: {type: integer}
        received_location: {type: integer}
        replayed_location: {type: integer}
        replayed_timestamp: {type: [string, 'null']}
        paused: {type: boolean, description: Whether replay is paused.}
        replays_own_log: {type: boolean, description: Present while the server replays WAL from its own pg_wal.}
    WalSender:
      description: A row of pg_stat_replication.
      type: object
      additionalProperties: false
      required: [usename, application_name, client_addr, state, sync_state, sync_priority]
      properties:
        usename: {type: string}
        application_name: {type: string}
        client_addr: {type: [string, 'null']}
        state: {type: string}
        sync_state: {type: string}
        sync_priority: {type: integer}
    ParameterChange:
      type: object
      additionalProperties: false
      required: [old_value, new_value]
      properties:
        old_value: {type: [string, 'null']}
        new_value: {type: [string, 'null']}
    Cluster:
      type: object
      additionalProperties: false
      required: [scope, members]
      properties:
        scope: {type: string}
        members: {type: array, items: {$ref: '#/components/schemas/Member'}}
        pause: {type: boolean, description: Present while the cluster is paused.}
        scheduled_switchover: {$ref: '#/components/schemas/ScheduledSwitchover'}
    ScheduledSwitchover:
      type: object
      additionalProperties: false
      required: [at]
      properties:
        at: {type: string}
        from: {type: string}
        to: {type: string}
        site: {type: string}
    Member:
      description: The leader has no positions and no lags.
      type: object
      additionalProperties: false
      required: [name, role, state, api_url]
      properties:
        name: {type: string}
        role: {type: string, enum: [leader, standby_leader, sync_standby, quorum_standby, replica]}
        state: {type: string, description: The replication state if there is one. Otherwise the state of PostgreSQL.}
        api_url: {type: [string, 'null']}
        host: {type: string}
        port: {type: integer}
        timeline: {type: integer}
        site: {type: string}
        tags: {type: object}
        pending_restart: {type: boolean}
        pending_restart_reason: {type: object, additionalProperties: {$ref: '#/components/schemas/ParameterChange'}}
        scheduled_restart: {$ref: '#/components/schemas/ScheduledRestart'}
        problem: {type: string}
        lsn: {$ref: '#/components/schemas/Lsn'}
        lag: {$ref: '#/components/schemas/Lag'}
        receive_lsn: {$ref: '#/components/schemas/Lsn'}
        receive_lag: {$ref: '#/components/schemas/Lag'}
        replay_lsn: {$ref: '#/components/schemas/Lsn'}
        replay_lag: {$ref: '#/components/schemas/Lag'}
    Event:
      type: object
      additionalProperties: false
      required: [time, member, event, text, facts]
      properties:
        time: {type: string, description: ISO 8601 in UTC.}
        member: {type: string, description: The member that recorded the event.}
        event: {type: string, description: A rule in upper case or another event in lower case.}
        text: {type: string}
        facts: {type: object, description: Details that differ by event.}
    Switchover:
      type: object
      required: [leader]
      properties:
        leader: {type: string, description: The current leader.}
        candidate: {type: string, description: The member to promote. Required during a pause.}
        member: {type: string, description: Another name for candidate.}
        site: {type: string, description: The site of the new leader.}
        scheduled_at: {type: string, description: ISO 8601 with a time zone. Not allowed during a pause.}
        drain: {$ref: '#/components/schemas/Drain'}
    Failover:
      description: Either candidate or member is required.
      type: object
      properties:
        candidate: {type: string, description: The member to promote.}
        member: {type: string, description: Another name for candidate.}
        leader: {type: string, description: Makes the request a switchover from this leader.}
        site: {type: string, description: The site that the candidate must be in.}
        drain: {$ref: '#/components/schemas/Drain'}
    Restart:
      type: object
      additionalProperties: false
      properties:
        schedule: {type: string, description: ISO 8601 with a time zone.}
        role: {type: string, enum: [primary, standby_leader, replica], description: Restarts only in this role.}
        postgres_version: {type: [string, number], description: Restarts only if the server is older than this version.}
        restart_pending:
          type: boolean
          description: Restarts only if a restart is pending. Even false has this effect.
        timeout: {type: [integer, string], description: Seconds that the start may take.}
        drain: {$ref: '#/components/schemas/Drain'}
    ScheduledRestart:
      description: The fields of the request that scheduled the restart.
      type: object
      additionalProperties: false
      required: [schedule]
      properties:
        schedule: {type: string}
        role: {type: string}
        postgres_version: {type: [string, number]}
        restart_pending: {type: boolean}
        timeout: {type: integer}
        drain: {$ref: '#/components/schemas/Drain'}
        postmaster_start_time: {type: [string, 'null'], description: Only in /cluster.}
    Reinitialize:
      type: object
      properties:
        force: {type: boolean, description: Cancels a task that is in progress.}
        from_leader: {type: boolean, description: Clones from the leader.}
    FailsafeRequest:
      type: object
      required: [name]
      properties:
        name: {type: string}
        ttl: {type: number}
        lease_ms: {type: integer, description: For how long the leader counts on the promise. Overrides `ttl`.}
        slots: {type: object, additionalProperties: {type: integer}}
    CutRequest:
      type: object
      required: [epoch, leader]
      properties:
        epoch: {type: integer}
        leader: {type: string}
    Vote:
      type: object
      additionalProperties: false
      required: [epoch, timeline, lsn]
      properties:
        epoch: {type: integer}
        timeline: {type: integer}
        lsn: {type: integer}
    MemberReadiness:
      type: object
      required: [ready]
      properties:
        ready: {type: boolean}
        reason: {type: string, description: Why the member is not ready.}
    ReconnectRequest:
      type: object
      required: [leader]
      properties:
        leader: {type: string}
    Route:
      type: object
      additionalProperties: false
      required: [scope, name, revision, epoch, members, primary, replica, tag]
      properties:
        scope: {type: string}
        name: {type: string}
        revision: {type: integer}
        leader: {type: string}
        epoch: {type: integer}
        hold: {type: integer, description: The revision since which new connections are held.}
        outage_ms: {type: integer, description: The estimated outage of a major upgrade.}
        members: {type: object, additionalProperties: {type: string}, description: The API URL of each member.}
        conn_url: {type: string}
        primary: {type: boolean, description: Whether this server accepts clients of the primary.}
        proof_ms:
          type: integer
          description: For how long after the request's arrival no other member can take the lock from this primary.
        replica: {type: boolean, description: Whether this server accepts clients of replicas.}
        from: {type: string}
        without_password:
          type: string
          description: Names a line of pg_hba.conf that admits the router without a password.
        drain: {$ref: '#/components/schemas/Drain'}
        group_identity: {type: string, description: The identity of the Raft group.}
        database_system_identifier: {type: string}
        standby_cluster: {type: boolean}
        tag: {type: string}
    Doctor:
      type: object
      additionalProperties: false
      required: [facts]
      properties:
        facts: {$ref: '#/components/schemas/DoctorFacts'}
    DoctorFacts:
      type: object
      additionalProperties: false
      required: [probes]
      properties:
        program: {type: string}
        server: {type: [object, 'null']}
        disks: {type: [object, 'null']}
        host: {type: [object, 'null']}
        peer: {type: [object, 'null']}
        agent: {type: [object, 'null']}
        mesh: {type: [object, 'null']}
        backups: {type: [object, 'null']}
        foreign: {type: [array, 'null'], items: {type: object}, description: Recent answers of other clusters.}
        installation: {type: object, description: The libraries and programs of its host.}
        probes: {type: object}
        unknown: {type: object, additionalProperties: {type: string}}
    Site:
      type: object
      additionalProperties: false
      required: [scope, system_identifier, revision, paused, slots, members, unsupported]
      properties:
        scope: {type: string}
        system_identifier: {type: string}
        revision: {type: integer}
        paused: {type: boolean}
        source: {type: object}
        other_site: {type: object}
        slots: {type: array, items: {type: string}}
        leader: {type: string}
        members: {type: array, items: {type: object}}
        unsupported: {type: array, items: {type: string}}
        server: {type: object}
        change: {type: object}
        backups: {type: string}
        stanza: {type: object}
        promotion: {type: object}
    SiteRequest:
      type: object
      required: [action, revision, id, by]
      properties:
        action: {type: string, enum: [CHECK, FOLLOW, DEMOTE, DECIDE, ABORT, PROMOTE]}
        revision: {type: integer}
        id: {type: string}
        by: {type: string}
        section: {type: object}
        demotion: {type: object}
        promotion: {type: object}
    SiteCheck:
      type: object
      additionalProperties: false
      required: [servers]
      properties:
        servers: {type: array, items: {type: object}}
    ConsoleState:
      type: object
      additionalProperties: false
      required: [cluster, served_by, time, as_of, version]
      properties:
        cluster: {type: string}
        served_by: {type: string}
        time: {type: string}
        as_of: {type: string}
        version: {type: string}
        actions: {type: object}
        verdict: {type: object}
        view: {type: object}
        leader: {type: [object, 'null']}
        no_primary_since: {type: [string, 'null']}
        moving: {type: [object, 'null']}
        next: {type: [object, 'null']}
        members: {type: array, items: {type: object}}
        group: {type: [object, 'null']}
        pause: {type: [object, 'null']}
        left_behind: {type: array, items: {type: string}}
        strip: {type: array, items: {type: object}}
        outages: {type: array, items: {type: object}}
        events: {type: array, items: {type: object}}
        findings: {type: array, items: {type: object}}
        backups: {type: object}
        restore: {type: object}
        upgrade: {type: object}
    Samples:
      type: object
      additionalProperties: false
      required: [lag, rate]
      properties:
        lag: {type: array, items: {type: [number, 'null']}}
        rate: {type: array, items: {type: [number, 'null']}}
    Curves:
      type: object
      additionalProperties: false
      required: [step, until, lag, writes]
      properties:
        step: {type: integer}
        until: {type: string}
        lag: {type: object, additionalProperties: {type: array, items: {type: [number, 'null']}}}
        writes: {type: array, items: {type: [number, 'null']}}
    Explanation:
      type: object
      additionalProperties: false
      required: [lines]
      properties:
        lines: {type: array, items: {type: string}}
    MemberView:
      type: object
      additionalProperties: false
      required: [member, majority, lines, exit_code, assessment, findings]
      properties:
        member: {type: string}
        majority: {type: boolean}
        lines: {type: array, items: {type: string}}
        exit_code: {type: integer}
        assessment: {type: object}
        findings: {type: array, items: {type: object}}
    Action:
      type: object
      required: [cluster, action]
      properties:
        cluster: {type: string}
        action: {type: string, enum: [switchover, restart, reinitialize, pause, resume, config]}
        member: {type: string}
        patch: {$ref: '#/components/schemas/Config'}
        confirm: {type: string, description: The member name that the plan asks for.}
    Plan:
      type: object
      additionalProperties: false
      required: [possible, refusal, remarks, outcome, confirm]
      properties:
        possible: {type: boolean}
        refusal: {type: [string, 'null']}
        summary: {type: string}
        leader: {type: [string, 'null']}
        seconds_without_writes: {type: [number, 'null']}
        bytes_at_risk: {type: [integer, 'null']}
        steps: {type: array, items: {type: string}}
        command: {type: string}
        remarks: {type: array, items: {type: string}}
        outcome: {type: [string, 'null']}
        confirm: {type: [string, 'null']}
    ActionId:
      type: object
      additionalProperties: false
      required: [id]
      properties:
        id: {type: string}
    ActionProgress:
      type: object
      additionalProperties: false
      required: [lines, state]
      properties:
        lines: {type: array, items: {type: string}}
        state: {type: string}
    Error:
      type: object
      additionalProperties: false
      required: [error]
      properties:
        error: {type: string}
    Config:
      description: The dynamic configuration. The configuration reference lists its keys. Unknown keys are kept.
      type: object
      examples: [{postgresql: {parameters: {work_mem: 8MB}}}]
    HistoryEntry:
      type: array
      minItems: 3
      maxItems: 5
      prefixItems:
        - {type: integer, description: The timeline.}
        - {type: integer, description: Its last WAL position in bytes.}
        - {type: string, description: The reason from PostgreSQL's history file.}
        - {type: string, description: The time of the promotion.}
        - {type: string, description: The new leader.}
    Lsn: {type: string, pattern: '^([0-9A-F]+/[0-9A-F]+|unknown)$'}
    Lag:
      description: Bytes behind the leader's last published position.
      oneOf: [{type: integer, minimum: 0}, {const: unknown}]
    Drain:
      description: Seconds that open transactions get to finish while routers hold new connections.
      type: number
      minimum: 0
      maximum: 300
      default: 2
