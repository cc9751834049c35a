openapi: 3.1.0
info:
  title: gq REST API
  version: "1"
  description: >-
    Any broker answers for the whole cluster. POST, PUT and PATCH require `Content-Type: application/json`; an empty body
    means `{}`. Unknown fields and query parameters are rejected. Responses omit optional fields instead of sending null.
    Times are epoch milliseconds. Percent-encode names and ids in paths.
servers:
  - url: /api/v1
# In enforced mode, only a client certificate can stand in for these. In the other modes, a caller may be anonymous.
security: [{token: []}, {session: []}, {}]
paths:
  /session:
    get:
      operationId: getSession
      tags: [Cluster]
      summary: Describe the caller and its access
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: logIn
      tags: [Cluster]
      summary: Log in and receive a session cookie
      description: >-
        For browsers; programs send a bearer token instead. It needs TLS or loopback. The session is valid on this broker only, for
        12 hours or until it is unused for 30 minutes.
      security: []
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Credentials"}}}
      responses:
        "200":
          description: OK
          headers: {Set-Cookie: {schema: {type: string}}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: logOut
      tags: [Cluster]
      summary: End the session and its event streams
      responses:
        "204": {description: The session has ended}
        default: {$ref: "#/components/responses/Problem"}
  /session/oidc:
    post:
      operationId: startSignIn
      tags: [Cluster]
      summary: Start to sign a browser in at the identity provider
      description: >-
        It needs the settings security.oidc.console, and TLS or loopback. The browser must store the cookie, navigate to location,
        and return to this broker within 10 minutes.
      security: []
      responses:
        "200":
          description: OK
          headers: {Set-Cookie: {schema: {type: string}}}
          content: {application/json: {schema: {$ref: "#/components/schemas/SignIn"}}}
        default: {$ref: "#/components/responses/Problem"}
  /session/oidc/callback:
    get:
      operationId: finishSignIn
      tags: [Cluster]
      summary: Receive a browser from the identity provider, and set its session cookie
      description: Other query parameters are ignored. The session lasts for at most 8 hours.
      security: []
      parameters:
        - {name: code, in: query, schema: {type: string}}
        - {name: state, in: query, schema: {type: string}}
        - {name: iss, in: query, schema: {type: string}}
        - {name: error, in: query, schema: {type: string}}
        - {name: error_description, in: query, schema: {type: string}}
      responses:
        "303":
          description: >-
            Leads to the console. Its query parameter sign_in is done, expired, denied, rejected, failed, misconfigured,
            unavailable or error.
          headers: {Location: {schema: {type: string}}, Set-Cookie: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /about:
    get:
      operationId: getAbout
      tags: [Cluster]
      summary: Name the cluster, without a login
      security: []
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/About"}}}
        default: {$ref: "#/components/responses/Problem"}
  /cluster:
    get:
      operationId: getCluster
      tags: [Cluster]
      summary: Describe the cluster and its health
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        default: {$ref: "#/components/responses/Problem"}
  /brokers:
    get:
      operationId: listBrokers
      tags: [Cluster]
      summary: List the brokers with their disks and peers
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/BrokerList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /brokers/{broker}:
    parameters:
      - {name: broker, in: path, required: true, schema: {type: integer}}
    get:
      operationId: getBroker
      tags: [Cluster]
      summary: Describe a broker
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Broker"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rates:
    get:
      operationId: getRates
      tags: [Cluster]
      summary: Get the rates of the last 15 minutes
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Rates"}}}
        default: {$ref: "#/components/responses/Problem"}
  /events:
    get:
      operationId: streamEvents
      tags: [Cluster]
      summary: Stream changes, rates and new records
      description: >-
        A `cluster` event (Cluster) is sent at the start and after brokers, topics or leaders change. A `rates` event
        (RateSample) is sent every 5 s. With `topic`, `records` events (RecordPage) carry new records. A `problem` event
        (Problem) reports a failure. The stream ends after 25 s and resumes from `Last-Event-ID`. A broker serves at
        most 32 streams.
      parameters:
        - {name: topic, in: query, schema: {type: string}, description: The topic to follow.}
        - {name: after, in: query, schema: {type: string}, description: The tail cursor of a record page. The default is the end of the topic.}
        - {name: partition, in: query, schema: {type: integer}}
        - {name: key, in: query, schema: {type: string}}
        - {name: q, in: query, schema: {type: string}}
      responses:
        "200":
          description: OK
          content: {text/event-stream: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Problem"}
  /partitions:
    get:
      operationId: listPartitions
      tags: [Cluster]
      summary: List partitions with their replicas and diagnosis
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: topic, in: query, schema: {type: string}}
        - {name: broker, in: query, schema: {type: integer}, description: Only partitions with a replica on this broker.}
        - {name: state, in: query, schema: {type: string, enum: [leaderless, under_replicated, not_preferred]}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/PartitionPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/leader:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
    post:
      operationId: transferLeader
      tags: [Cluster]
      summary: Move a partition's leader
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/LeaderTransfer"}}}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /leaders/balance:
    post:
      operationId: balanceLeaders
      tags: [Cluster]
      summary: Move leaders to their preferred brokers
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/LeaderBalance"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/LeaderPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /operations:
    get:
      operationId: listOperations
      tags: [Cluster]
      summary: List the caller's running and recent bulk changes
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/OperationList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /operations/{operation}:
    parameters:
      - {name: operation, in: path, required: true, schema: {type: string}}
    get:
      operationId: getOperation
      tags: [Cluster]
      summary: Get the progress of a bulk change
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: cancelOperation
      tags: [Cluster]
      summary: Stop a bulk change after its current step
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics:
    get:
      operationId: listTopics
      tags: [Topics]
      summary: List topics
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: sort, in: query, schema: {type: string, enum: [name, "-name", "-records", "-bytes"]}}
        - {name: dead_letter_topics, in: query, schema: {type: boolean}, description: False leaves out the dead-letter topics of queues and routes.}
        - {name: last_known, in: query, schema: {type: boolean}, description: "True lists what this broker knows, which may be out of date, and works without the controller."}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/TopicPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    get:
      operationId: getTopic
      tags: [Topics]
      summary: Describe a topic
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: createTopic
      tags: [Topics]
      summary: Create a topic
      description: >-
        Returns 200 for a dry run or if the topic already exists as requested, and 409 if it exists with other settings.
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/NewTopic"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: alterTopic
      tags: [Topics]
      summary: Change settings or add partitions
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      description: >-
        Adding partitions moves keys and cannot be undone. Check the topic's add_partitions_warning first; the response repeats it.
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/TopicChange"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Topic"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteTopic
      tags: [Topics]
      summary: Delete a topic with its records and queues
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/records:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    get:
      operationId: searchRecords
      tags: [Topics]
      summary: Browse or search records
      description: >-
        A request reads at most 64 MB or for 5 s, so a page may be empty and still have `next`. Keys, values and headers
        are truncated to 4 KB, and only the first 100 headers are included. A search stops at the first record of an open
        transaction, and reports the rest in `waiting`.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - {name: order, in: query, schema: {type: string, enum: [newest, oldest]}, description: "The default is oldest if offset or timestamp_ms is given, and otherwise newest."}
        - {name: partition, in: query, schema: {type: integer}}
        - {name: offset, in: query, schema: {type: integer, format: int64}, description: "Starts at this offset, inclusive."}
        - {name: timestamp_ms, in: query, schema: {type: integer, format: int64}, description: Starts at this time.}
        - {name: key, in: query, schema: {type: string}, description: The exact key.}
        - {name: q, in: query, schema: {type: string}, description: "Text in the key, value or headers, ignoring case."}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/RecordPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: produceRecord
      tags: [Topics]
      summary: Write a record
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/NewRecord"}}}
      responses:
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/Produced"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/records/{offset}:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
      - {name: offset, in: path, required: true, schema: {type: integer, format: int64}}
    get:
      operationId: getRecord
      tags: [Topics]
      summary: Get a complete record
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Record"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/produce:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    post:
      operationId: produceRecords
      tags: [Topics]
      summary: Write up to 1,000 records
      description: >-
        Records without a key or partition share one partition, and each partition keeps the order of the items. Nothing is written
        if an item is malformed or too large, has an invalid header, or lacks the key that a compacted topic needs. After another
        error, such as a full disk, some records may have been written, so a retry can duplicate them unless the topic deduplicates.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewRecords"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Written"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/truncate:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    post:
      operationId: truncateTopic
      tags: [Topics]
      summary: Delete the oldest records, or empty the topic
      description: >-
        Send dry_run to get a plan, and then that plan as approved. Both fail with RECORDS_IN_USE if a queue, route, open
        transaction, delayed record or half message needs one of the records. Consumer groups do not protect records. A plan is safe
        to send again.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Truncation"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/TruncationPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/readers:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    get:
      operationId: listReaders
      tags: [Topics]
      summary: List who reads a topic, the routes and queues that write to it, and what holds back its retention
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Readers"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/flow:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    get:
      operationId: getTopicFlow
      tags: [Topics]
      summary: Get the rates and backlog of the last 15 minutes
      description: >-
        Offsets arrive when they are appended, and leave when they are deleted. The backlog is what the topic retains.
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Flow"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/half-messages:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    get:
      operationId: listHalfMessages
      tags: [Transactions]
      summary: List undecided half messages, by partition and oldest first
      description: >-
        A page may be empty and still have next.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - {name: group, in: query, schema: {type: string}, description: The producer group.}
        - {name: state, in: query, schema: {type: string, enum: [dead]}, description: Only those that have used up their checks.}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/HalfMessagePage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/half-messages/commit:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
    post:
      operationId: commitHalfMessage
      tags: [Transactions]
      summary: Make the records of a half message visible
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/HalfMessageSelection"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/half-messages/rollback:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
    post:
      operationId: rollBackHalfMessage
      tags: [Transactions]
      summary: Discard an undecided half message
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/HalfMessageSelection"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/half-messages/recheck:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
    post:
      operationId: recheckHalfMessage
      tags: [Transactions]
      summary: Ask the producer group about a half message again
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/HalfMessageSelection"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /groups:
    get:
      operationId: listGroups
      tags: [Groups]
      summary: List consumer groups with their lag
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: sort, in: query, schema: {type: string, enum: [name, "-name"]}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /groups/{group}:
    parameters:
      - {name: group, in: path, required: true, schema: {type: string}}
    get:
      operationId: getGroup
      tags: [Groups]
      summary: Describe a group
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupDetails"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteGroup
      tags: [Groups]
      summary: Delete a group that has no members
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /groups/{group}/offsets:
    parameters:
      - {name: group, in: path, required: true, schema: {type: string}}
    post:
      operationId: resetOffsets
      tags: [Groups]
      summary: Plan, apply or undo an offset reset
      description: >-
        Applying returns 409 if the group has members, or if its offsets changed after the dry run.
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/OffsetReset"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/OffsetResetResult"}}}
        default: {$ref: "#/components/responses/Problem"}
  /groups/{group}/poll:
    parameters:
      - {name: group, in: path, required: true, schema: {type: string}}
    post:
      operationId: pollGroup
      tags: [Groups]
      summary: Consume records as a member of a group
      description: >-
        A poll joins the group if necessary, commits the records of the previous response if it has that response's cursor, and
        returns the records after the committed offsets. Delivery is at-least-once, and a poll is safe to retry. A member sends one
        request at a time, and must poll again within session_ms. Only committed transactions are visible.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Poll"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Polled"}}}
        default: {$ref: "#/components/responses/Problem"}
  /groups/{group}/leave:
    parameters:
      - {name: group, in: path, required: true, schema: {type: string}}
    post:
      operationId: leaveGroup
      tags: [Groups]
      summary: Commit the last records and leave a group
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Leave"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Left"}}}
        default: {$ref: "#/components/responses/Problem"}
  /groups/{group}/flow:
    parameters:
      - {name: group, in: path, required: true, schema: {type: string}}
    get:
      operationId: getGroupFlow
      tags: [Groups]
      summary: Get the rates and backlog of the last 15 minutes
      description: >-
        Offsets arrive when they are appended to a partition that has a committed offset, and leave when they are committed. The
        backlog is the lag.
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Flow"}}}
        default: {$ref: "#/components/responses/Problem"}
  /routes/{route}/flow:
    parameters:
      - {name: route, in: path, required: true, schema: {type: string}}
    get:
      operationId: getRouteFlow
      tags: [Routes]
      summary: Get the rates and backlog of the last 15 minutes
      description: >-
        Offsets arrive when they are appended to the source, and leave when they are routed.
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Flow"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/flow:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    get:
      operationId: getQueueFlow
      tags: [Queues]
      summary: Get the rates and backlog of the last 15 minutes
      description: >-
        Records arrive when they become ready, and leave when they are acknowledged or dead. The backlog is those that are ready,
        leased or retrying, except jobs that wait for a step.
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Flow"}}}
        default: {$ref: "#/components/responses/Problem"}
  /transactions:
    get:
      operationId: listTransactions
      tags: [Transactions]
      summary: List the transactions in progress
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: sort, in: query, schema: {type: string, enum: [name, "-name"]}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/TransactionPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /transactions/{transaction}/abort:
    parameters:
      - {name: transaction, in: path, required: true, schema: {type: string}, description: The transactional id.}
    post:
      operationId: abortTransaction
      tags: [Transactions]
      summary: Abort the open transaction of a transactional id
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/TransactionAbort"}}}
        default: {$ref: "#/components/responses/Problem"}
  /exchanges:
    get:
      operationId: listExchanges
      tags: [Exchanges]
      summary: List AMQP's exchanges, without the predeclared ones
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/ExchangePage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createExchange
      tags: [Exchanges]
      summary: Create an exchange, unless an equal one exists
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Exchange"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /exchanges/{exchange}:
    parameters:
      - {name: exchange, in: path, required: true, schema: {type: string}}
    delete:
      operationId: deleteExchange
      tags: [Exchanges]
      summary: Delete an exchange and its bindings
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /bindings:
    get:
      operationId: listBindings
      tags: [Exchanges]
      summary: List bindings by source and routing key
      description: A change between two requests can make a later page repeat or miss a binding.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: exchange, in: query, schema: {type: string}, description: Only those from or to this exchange.}
        - {name: queue, in: query, schema: {type: string}, description: Only those to this queue.}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/BindingPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createBinding
      tags: [Exchanges]
      summary: Create a binding, unless it exists
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Binding"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /bindings/delete:
    post:
      operationId: deleteBinding
      tags: [Exchanges]
      summary: Delete exactly this binding
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Binding"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /temporary-queues:
    get:
      operationId: listTemporaryQueues
      tags: [Exchanges]
      summary: List AMQP's exclusive and auto-delete queues
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/TemporaryQueuePage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /temporary-queues/{queue}:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    delete:
      operationId: deleteTemporaryQueue
      tags: [Exchanges]
      summary: Delete an exclusive or auto-delete queue
      description: Also deletes its messages and bindings, and cancels its consumers.
      parameters:
        - $ref: "#/components/parameters/expected_id"
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /routes:
    get:
      operationId: listRoutes
      tags: [Routes]
      summary: List content routes with their lag
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: sort, in: query, schema: {type: string, enum: [name, "-name"]}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/RoutePage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createRoute
      tags: [Routes]
      summary: Create a content route, or try it
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RouteDraft"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/RouteOutcome"}}}
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/RouteOutcome"}}}
        default: {$ref: "#/components/responses/Problem"}
  /routes/{route}:
    parameters:
      - {name: route, in: path, required: true, schema: {type: string}}
    get:
      operationId: getRoute
      tags: [Routes]
      summary: Describe a content route
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Route"}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: alterRoute
      tags: [Routes]
      summary: Replace a route's rules for the records that are appended from now on, or try them
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RouteDraft"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/RouteOutcome"}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: pauseRoute
      tags: [Routes]
      summary: Pause or resume a content route
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/RouteChange"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Route"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteRoute
      tags: [Routes]
      summary: Delete a content route and keep its topics
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues:
    get:
      operationId: listQueues
      tags: [Queues]
      summary: List queues with their depth
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: sort, in: query, schema: {type: string, enum: [name, "-name"]}}
        - {name: jobs, in: query, schema: {type: boolean}, description: "Only job queues, or only other queues."}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/QueuePage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    get:
      operationId: getQueue
      tags: [Queues]
      summary: Describe a queue
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Queue"}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: createQueue
      tags: [Queues]
      summary: Create a queue
      description: >-
        Returns 200 if the queue already exists as requested, and 409 if it exists with other settings.
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/NewQueue"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Queue"}}}
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/Queue"}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: alterQueue
      tags: [Queues]
      summary: Change, pause or resume a queue
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/QueueSettings"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Queue"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteQueue
      tags: [Queues]
      summary: Delete a queue and keep its topic
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/workers:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    get:
      operationId: listWorkers
      tags: [Queues]
      summary: List workers
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/WorkerPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/unmatched:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    get:
      operationId: listUnmatchedJobs
      tags: [Jobs]
      summary: List pending jobs that match no worker
      description: >-
        Grouped by type and tags, the largest group first. The list is empty while it is unknown what one of the workers accepts, as
        after a change of leader, and while a partition's leader does not respond.
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/UnmatchedJobsList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/dead-letters:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    get:
      operationId: listDeadLetters
      tags: [Queues]
      summary: List dead letters
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - {name: cause, in: query, schema: {type: string}}
        - {name: key, in: query, schema: {type: string}}
        - {name: job_id, in: query, schema: {type: string}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetterPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/dead-letters/{letter}:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: letter, in: path, required: true, schema: {type: string}}
    get:
      operationId: getDeadLetter
      tags: [Queues]
      summary: Get a dead letter with its value
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/DeadLetter"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/redrive:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: redriveDeadLetters
      tags: [Queues]
      summary: Return matching dead letters or dead jobs to the queue
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/BulkChange"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/BulkPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/discard:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: discardDeadLetters
      tags: [Queues]
      summary: Discard matching dead letters
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/BulkChange"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/BulkPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/purge:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: purgeQueue
      tags: [Queues]
      summary: Remove all waiting records
      description: >-
        Takes no filter or rate, and also removes records that arrive after the dry run.
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/BulkChange"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/BulkPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/jobs:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: enqueueJob
      tags: [Jobs]
      summary: Enqueue a job
      parameters:
        - {name: Idempotency-Key, in: header, schema: {type: string}}
        - $ref: "#/components/parameters/job_format"
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/NewJob"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Enqueued"}}}
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/Enqueued"}}}
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: listJobs
      tags: [Jobs]
      summary: List jobs
      description: >-
        A request searches for at most 5 s, so a page may be empty and still have `next`.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: state, in: query, schema: {$ref: "#/components/schemas/JobState"}}
        - {name: type, in: query, schema: {type: string}}
        - {name: key, in: query, schema: {type: string}}
        - {name: batch, in: query, schema: {type: string}}
        - {name: order, in: query, schema: {type: string, enum: [oldest, newest]}, description: "oldest, the default, lists by partition and offset. newest merges the partitions by enqueued_ms."}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/JobPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/enqueue:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: enqueueJobs
      tags: [Jobs]
      summary: Enqueue up to 1,000 jobs
      description: >-
        Nothing is stored if one of the jobs is invalid or too large. After any other error, even 503, some may have
        been stored; the request is safe to retry if every job has an id. Jobs with the same key keep their order.
      parameters:
        - $ref: "#/components/parameters/job_format"
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/NewJobs"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/EnqueuedList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/batches/{batch}:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: batch, in: path, required: true, schema: {type: string}}
    get:
      operationId: getBatch
      tags: [Jobs]
      summary: Count the jobs of a batch
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Batch"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/batches/{batch}/seal:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: batch, in: path, required: true, schema: {type: string}}
    post:
      operationId: sealBatch
      tags: [Jobs]
      summary: Seal a batch with its completion job
      description: >-
        The job runs once every job of the batch has ended. Its id is BATCH@completion, and it can have no id, key,
        delay_ms or run_at_ms of its own. Send the request after the batch's jobs were acknowledged. It is safe to
        retry.
      parameters:
        - $ref: "#/components/parameters/job_format"
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/NewJob"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Enqueued"}}}
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/Enqueued"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/jobs/{job}:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: job, in: path, required: true, schema: {type: string}}
    get:
      operationId: getJob
      tags: [Jobs]
      summary: Get a job, or wait for its result
      parameters:
        - $ref: "#/components/parameters/key"
        - {name: wait_ms, in: query, schema: {type: integer, format: int64}, description: "Waits up to 60,000 ms for the job to end, then returns its current state."}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/jobs/{job}/cancel:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: job, in: path, required: true, schema: {type: string}}
    post:
      operationId: cancelJob
      tags: [Jobs]
      summary: Cancel a job that has not ended
      parameters:
        - $ref: "#/components/parameters/key"
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/jobs/{job}/retry:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: job, in: path, required: true, schema: {type: string}}
    post:
      operationId: retryJob
      tags: [Jobs]
      summary: Retry a dead job
      parameters:
        - $ref: "#/components/parameters/key"
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/jobs/{job}/run-now:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: job, in: path, required: true, schema: {type: string}}
    post:
      operationId: runJobNow
      tags: [Jobs]
      summary: End a scheduled job's delay, backoff or sleep
      parameters:
        - $ref: "#/components/parameters/key"
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/jobs/{job}/signal:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: job, in: path, required: true, schema: {type: string}}
    post:
      operationId: signalJob
      tags: [Jobs]
      summary: Send a signal to a job
      description: >-
        The job keeps the signal until its handler waits for it. Repeating the request succeeds. It fails with CONFLICT if the job is
        delayed or has ended, has the signal with another value, or has given up waiting for it.
      parameters:
        - $ref: "#/components/parameters/key"
        - {$ref: "#/components/parameters/expected_id"}
        - $ref: "#/components/parameters/job_format"
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Signal"}}}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/cancel:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: cancelJobs
      tags: [Jobs]
      summary: Cancel matching jobs
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/BulkChange"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/BulkPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/run-now:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: runJobsNow
      tags: [Jobs]
      summary: Run matching scheduled jobs now
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/BulkChange"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/BulkPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/leases:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: lease
      tags: [Workers]
      summary: Lease jobs or records by long poll
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/LeaseRequest"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/LeaseList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/settlements:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: settleLeases
      tags: [Workers]
      summary: Complete, fail, release or extend up to 1,000 leases
      description: >-
        Each item succeeds or fails on its own, unless one is invalid. Repeat an item whose error is retriable or has
        an unknown outcome; if the first request took effect, the repetition succeeds and changes nothing.
      parameters:
        - $ref: "#/components/parameters/job_format"
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Settlements"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/SettlementOutcomes"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/steps:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
    post:
      operationId: saveSteps
      tags: [Workers]
      summary: Store up to 1,000 steps of leased jobs
      description: >-
        Each item succeeds or fails on its own, unless one is invalid, and is safe to repeat. If the stored step is waiting, release
        the lease. The job then stays scheduled until that step has ended, and its next lease includes the outcome.
      parameters:
        - $ref: "#/components/parameters/job_format"
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/NewSteps"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/SavedSteps"}}}
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/leases/{lease}/extend:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: lease, in: path, required: true, schema: {type: string}}
    post:
      operationId: extendLease
      tags: [Workers]
      summary: Extend a lease and report progress
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Extension"}}}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/leases/{lease}/complete:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: lease, in: path, required: true, schema: {type: string}}
    post:
      operationId: completeLease
      tags: [Workers]
      summary: Acknowledge a job or record
      parameters:
        - $ref: "#/components/parameters/job_format"
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Completion"}}}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/leases/{lease}/fail:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: lease, in: path, required: true, schema: {type: string}}
    post:
      operationId: failLease
      tags: [Workers]
      summary: Report a failed attempt
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Failure"}}}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /queues/{queue}/leases/{lease}/release:
    parameters:
      - {name: queue, in: path, required: true, schema: {type: string}}
      - {name: lease, in: path, required: true, schema: {type: string}}
    post:
      operationId: releaseLease
      tags: [Workers]
      summary: Return a job or record without counting an attempt
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Release"}}}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /schedules:
    get:
      operationId: listScheduledTopics
      tags: [Schedules]
      summary: List the topics that have delayed records or schedules
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/ScheduledTopicPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/schedules:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    get:
      operationId: listSchedules
      tags: [Schedules]
      summary: List delayed records and schedules by due time
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/SchedulePage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/named-schedules:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    get:
      operationId: listNamedSchedules
      tags: [Schedules]
      summary: List named schedules by name
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/NamedSchedulePage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/schedules/{schedule}/pause:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: schedule, in: path, required: true, schema: {type: string}}
    post:
      operationId: pauseSchedule
      tags: [Schedules]
      summary: Pause a named schedule
      description: >-
        It stays paused if it is replaced.
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/schedules/{schedule}/resume:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: schedule, in: path, required: true, schema: {type: string}}
    post:
      operationId: resumeSchedule
      tags: [Schedules]
      summary: Resume a named schedule
      description: >-
        Firings that fell into the pause are not made up for.
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/schedules/{schedule}/fire:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: schedule, in: path, required: true, schema: {type: string}}
    post:
      operationId: fireSchedule
      tags: [Schedules]
      summary: Fire a named schedule now
      description: >-
        Works while it is paused, and does not affect its regular firings. Responds once the firing was appended, or
        skipped because of skip_if_open. After a 504, get the schedule before you retry.
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/schedules/{schedule}:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: schedule, in: path, required: true, schema: {type: string}}
    get:
      operationId: getSchedule
      tags: [Schedules]
      summary: Get a named schedule with its last run
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putSchedule
      tags: [Schedules]
      summary: Create or replace a named schedule
      parameters:
        - $ref: "#/components/parameters/job_format"
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/NewSchedule"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/SavedSchedule"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteSchedule
      tags: [Schedules]
      summary: Delete a named schedule
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/delayed/{offset}:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
      - {name: offset, in: path, required: true, schema: {type: integer, format: int64}}
    delete:
      operationId: cancelDelayed
      tags: [Schedules]
      summary: Cancel a delayed record or schedule
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/delayed/{offset}/deliver:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
      - {name: offset, in: path, required: true, schema: {type: integer, format: int64}}
    post:
      operationId: deliverDelayed
      tags: [Schedules]
      summary: Deliver a delayed record now
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /definitions:
    get:
      operationId: exportDefinitions
      tags: [Cluster]
      summary: Export the topics, queues, routes, named schedules and ACLs
      description: >-
        Fails with 403 if ACLs may hide definitions from the caller, unless `partial` is true. `warnings` names what was
        left out.
      parameters:
        - {name: partial, in: query, schema: {type: boolean}, description: Export what the caller may see.}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Definitions"}}}
        default: {$ref: "#/components/responses/Problem"}
  /definitions/apply:
    post:
      operationId: applyDefinitions
      tags: [Cluster]
      summary: Make the cluster match a document of definitions
      description: >-
        Impossible changes are rejected before anything is changed. After a later failure, the error names what was
        applied, and the same request applies the rest. Use `dry_run` first to see which changes destroy data.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Definitions"}}}
      responses:
        "200":
          description: The changes that were applied, or that a dry run would apply
          content: {application/json: {schema: {$ref: "#/components/schemas/DefinitionsPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
  /settings:
    get:
      operationId: listSettings
      tags: [Cluster]
      summary: List the brokers' settings with their origin
      parameters:
        - {name: broker, in: query, schema: {type: integer}, description: The default is every broker.}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/BrokerSettingsList"}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: alterSettings
      tags: [Cluster]
      summary: Change settings or log levels until the next restart
      description: >-
        Returns the named settings with their new values. An unreachable broker has an `error` and does not stop the
        others.
      parameters:
        - {name: broker, in: query, schema: {type: integer}, description: The default is every broker.}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/SettingsChange"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/BrokerSettingsList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /moves:
    get:
      operationId: listMoves
      tags: [Scaling]
      summary: List unfinished replica moves
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/MovePage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/replicas:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
    put:
      operationId: assignReplicas
      tags: [Scaling]
      summary: Move a partition's replicas in the background
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/ReplicaAssignment"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/MoveTargetList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/move:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
    delete:
      operationId: cancelMove
      tags: [Scaling]
      summary: Return a moving partition to its original replicas
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/MoveTargetList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/replicas:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
    put:
      operationId: setReplicaCount
      tags: [Scaling]
      summary: Change a topic's replica count in the background
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/ReplicaCount"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/MoveTargetList"}}}
        default: {$ref: "#/components/responses/Problem"}
  /scaling:
    get:
      operationId: getScaling
      tags: [Scaling]
      summary: Get the progress of drains, removals and a rebalance
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Scaling"}}}
        default: {$ref: "#/components/responses/Problem"}
  /brokers/{broker}/drain:
    parameters:
      - {name: broker, in: path, required: true, schema: {type: integer}}
    post:
      operationId: drainBroker
      tags: [Scaling]
      summary: Move all replicas off a broker
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/ScalingChange"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/ScalingPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/ScalingPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: undrainBroker
      tags: [Scaling]
      summary: End a drain or an unfinished removal
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /brokers/{broker}/remove:
    parameters:
      - {name: broker, in: path, required: true, schema: {type: integer}}
    post:
      operationId: removeBroker
      tags: [Scaling]
      summary: Drain a broker and remove it from the cluster
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/ScalingChange"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/ScalingPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/ScalingPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
  /rebalance:
    post:
      operationId: rebalance
      tags: [Scaling]
      summary: Even out replicas, leaders and bytes
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/ScalingChange"}}}
      responses:
        "200":
          description: The plan of a dry run
          content: {application/json: {schema: {$ref: "#/components/schemas/ScalingPlan"}}}
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/ScalingPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: cancelRebalance
      tags: [Scaling]
      summary: Start no further moves for the rebalance
      responses:
        "204":
          description: Done
        default: {$ref: "#/components/responses/Problem"}
  /users:
    get:
      operationId: listUsers
      tags: [Security]
      summary: List users
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: sort, in: query, schema: {type: string, enum: [name, "-name"]}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/UserPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createUser
      tags: [Security]
      summary: Create a user
      description: >-
        A password needs TLS or loopback, and a caller who did not log in with a token.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewUser"}}}
      responses:
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/GeneratedPassword"}}}
        default: {$ref: "#/components/responses/Problem"}
  /users/{user}:
    parameters:
      - {name: user, in: path, required: true, schema: {type: string}}
    patch:
      operationId: alterUser
      tags: [Security]
      summary: Change a user's roles and privileges, or disable the user
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/UserChange"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteUser
      tags: [Security]
      summary: Delete a user with all tokens, ACLs and quotas
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /users/{user}/password:
    parameters:
      - {name: user, in: path, required: true, schema: {type: string}}
    put:
      operationId: setPassword
      tags: [Security]
      summary: Replace a user's password, which ends the sessions that used the old one
      description: >-
        It needs TLS or loopback, and a caller who did not log in with a token. Users may change their own password.
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewPassword"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/GeneratedPassword"}}}
        default: {$ref: "#/components/responses/Problem"}
  /tokens:
    get:
      operationId: listTokens
      tags: [Security]
      summary: List tokens without their secrets, by owner
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: sort, in: query, schema: {type: string, enum: [name, "-name"]}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/TokenPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createToken
      tags: [Security]
      summary: Create a token, whose text is returned only once
      description: >-
        It needs TLS or loopback, and a caller who did not log in with a token. The expected id is the owner's.
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/NewToken"}}}
      responses:
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}
        default: {$ref: "#/components/responses/Problem"}
  /tokens/{token}:
    parameters:
      - {name: token, in: path, required: true, schema: {type: string}}
    delete:
      operationId: revokeToken
      tags: [Security]
      summary: Revoke a token by its id, and end its sessions
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /acls:
    get:
      operationId: listAcls
      tags: [Security]
      summary: List ACLs, by principal
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: principal, in: query, schema: {type: string}, description: "Such as User:alice."}
        - {name: resource_type, in: query, schema: {$ref: "#/components/schemas/ResourceType"}}
        - {name: resource, in: query, schema: {type: string}, description: Only the ACLs whose name or prefix covers this name.}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/AclPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createAcls
      tags: [Security]
      summary: Add up to 1,000 ACLs, all or none
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/AclList"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /acls/delete:
    post:
      operationId: deleteAcls
      tags: [Security]
      summary: Remove exactly these ACLs
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/AclList"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/DeletedAcls"}}}
        default: {$ref: "#/components/responses/Problem"}
  /issuers:
    get:
      operationId: listIssuers
      tags: [Security]
      summary: List the identity providers, with their signing keys on this broker
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/IssuerPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /issuers/{issuer}:
    parameters:
      - {name: issuer, in: path, required: true, schema: {type: string}, description: "The alias, which is the prefix of its users and roles."}
    put:
      operationId: putIssuer
      tags: [Security]
      summary: Create an issuer, or replace all its settings
      description: >-
        Only for superusers who did not log in with a token. A change ends the sessions of the issuer's users. The broker tries to
        fetch the keys, but a failure does not prevent the change.
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/IssuerSettings"}}}
      responses:
        "200":
          description: "Replaced, or a dry run"
          content: {application/json: {schema: {$ref: "#/components/schemas/IssuerChange"}}}
        "201":
          description: Created
          content: {application/json: {schema: {$ref: "#/components/schemas/IssuerChange"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteIssuer
      tags: [Security]
      summary: Delete an issuer, with the ACLs and quotas of its users and roles
      description: Only for superusers. The sessions of its users end.
      parameters:
        - {name: dry_run, in: query, schema: {type: boolean}}
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/IssuerDeletion"}}}
        default: {$ref: "#/components/responses/Problem"}
  /check-token:
    post:
      operationId: checkToken
      tags: [Security]
      summary: Show whom a JWT logs in as, or why it is rejected
      description: It needs the permission to describe the cluster, and TLS or loopback.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/TokenToCheck"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/TokenCheck"}}}
        default: {$ref: "#/components/responses/Problem"}
  /quotas:
    get:
      operationId: listQuotas
      tags: [Security]
      summary: List quotas
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/QuotaPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: alterQuota
      tags: [Security]
      summary: Set or remove limits of a quota
      description: >-
        A quota without limits is deleted.
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/QuotaChange"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /tenants:
    get:
      operationId: listTenants
      tags: [Security]
      summary: List tenants with their usage
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: sort, in: query, schema: {type: string, enum: [name, "-name"]}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/TenantPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /tenants/{tenant}:
    parameters:
      - {name: tenant, in: path, required: true, schema: {type: string}}
    put:
      operationId: putTenant
      tags: [Security]
      summary: Create a tenant, or replace its limits
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/TenantLimits"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Tenant"}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteTenant
      tags: [Security]
      summary: Delete a tenant that has no users
      parameters:
        - {$ref: "#/components/parameters/expected_id"}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /security-mode:
    put:
      operationId: setSecurityMode
      tags: [Security]
      summary: Change the security mode
      description: >-
        GET /session shows the present mode.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/SecurityModeChange"}}}
      responses:
        "204": {description: Done}
        default: {$ref: "#/components/responses/Problem"}
  /audit:
    get:
      operationId: readAudit
      tags: [Security]
      summary: Read the audit logs of all brokers, newest first
      description: >-
        It needs ALTER on the cluster. A request reads at most 8 MB on each broker, so a page may be empty and still have next.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: event, in: query, schema: {$ref: "#/components/schemas/AuditEvent"}}
        - {name: principal, in: query, schema: {type: string}, description: "Such as user:alice, or only alice."}
        - {name: since_ms, in: query, schema: {type: integer, format: int64}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/AuditPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /connections:
    get:
      operationId: listConnections
      tags: [Cluster]
      summary: List the connections of clients, oldest first
      description: >-
        It needs ALTER on the cluster.
      parameters:
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/after"
        - $ref: "#/components/parameters/q"
        - {name: topic, in: query, schema: {type: string}, description: Only the producers of this topic.}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/ConnectionPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /doctor:
    get:
      operationId: runDoctor
      tags: [Cluster]
      summary: Run the checks of gq-admin doctor from the responding broker
      description: >-
        It needs ALTER on the cluster.
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/DoctorReport"}}}
        default: {$ref: "#/components/responses/Problem"}
  /verify:
    post:
      operationId: verify
      tags: [Cluster]
      summary: Check all replicas for corruption and differences, in the background
      description: >-
        The operation counts partitions. It fails with VERIFICATION_FAILED if it has findings.
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Verification"}}}
      responses:
        "202":
          description: Started
          content: {application/json: {schema: {$ref: "#/components/schemas/Operation"}}}
        default: {$ref: "#/components/responses/Problem"}
  /topics/{topic}/partitions/{partition}/recover:
    parameters:
      - {name: topic, in: path, required: true, schema: {type: string}}
      - {name: partition, in: path, required: true, schema: {type: integer}}
    post:
      operationId: recoverPartition
      tags: [Cluster]
      summary: Reopen a partition without a quorum, accepting data loss
      description: >-
        Send dry_run to get a plan, and then that plan as approved. Partition 0 of the topic @controller is the metadata.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Recovery"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/RecoveryPlan"}}}
        default: {$ref: "#/components/responses/Problem"}
  /adopt-store:
    post:
      operationId: adoptStore
      tags: [Cluster]
      summary: Make the object store the cluster's current one, after which each partition deletes the unknown objects of its earlier Raft terms
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/StoreAdoption"}}}
      responses:
        "200":
          description: The store as it was before the adoption
          content: {application/json: {schema: {$ref: "#/components/schemas/TieringStore"}}}
        default: {$ref: "#/components/responses/Problem"}
  /finalize-upgrade:
    post:
      operationId: finalizeUpgrade
      tags: [Cluster]
      summary: Enable new features after upgrading every broker, which rules out a rollback
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Finalization"}}}
      responses:
        "200":
          description: OK
          content: {application/json: {schema: {$ref: "#/components/schemas/Upgrade"}}}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: "A token from gq-admin create-token, or the JWT of an issuer. It needs TLS or loopback."}
    session:
      type: apiKey
      in: cookie
      name: __Host-gq-1
      description: >-
        Set by POST /session. The name ends with the broker's id, and has no prefix without TLS. The broker inserts a hash of the
        cluster's id before its own, and accepts the name with or without it. Requests other than GET must also
        send the session's csrf_token in the header X-CSRF-Token.
  parameters:
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500, default: 50}}
    after: {name: after, in: query, schema: {type: string}, description: The next field of the previous page.}
    q: {name: q, in: query, schema: {type: string}, description: "Text to search for, ignoring case."}
    key: {name: key, in: query, schema: {type: string}, description: Required if several jobs have the id.}
    job_format:
      name: Gq-Job-Format
      in: header
      schema: {type: string, enum: [text, json]}
      description: >-
        What a job's payload or result is if it is a string: text, or with json, the source of a JSON value. The default is text. Without a
        User-Agent, or with that of aiohttp, the string stays unmarked instead, because the libraries of 0.4.0 send such requests.
    expected_id:
      name: expected_id
      in: query
      schema: {type: string}
      description: >-
        Returns 409 and changes nothing if the name now stands for another object. Send the id of a topic, queue or route, the queue_id of a
        job or dead letter, or the current_id of any other object.
  responses:
    Problem:
      description: An error
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    Definitions:
      type: object
      description: The document of `gq-admin export`. Durations have a unit, such as `30s`.
      properties:
        version: {type: integer, enum: [1]}
        dry_run: {type: boolean, description: Only in a request. Returns the changes without applying them.}
        prune: {type: boolean, description: Only in a request. Deletes what is missing from a section that is present.}
        partial: {type: boolean, description: "The exporting user may not see everything, so `prune` is rejected."}
        warnings: {type: array, items: {type: string}, description: What the export left out.}
        topic_defaults: {$ref: "#/components/schemas/DefinedSettings"}
        topics: {type: array, items: {$ref: "#/components/schemas/DefinedTopic"}}
        queues: {type: array, items: {$ref: "#/components/schemas/DefinedQueue"}}
        exchanges: {type: array, items: {$ref: "#/components/schemas/Exchange"}}
        bindings: {type: array, items: {$ref: "#/components/schemas/Binding"}}
        routes: {type: array, items: {$ref: "#/components/schemas/DefinedRoute"}}
        schedules: {type: array, items: {$ref: "#/components/schemas/DefinedSchedule"}}
        acls: {type: array, items: {$ref: "#/components/schemas/DefinedAcl"}}
    DefinedSettings:
      type: object
      additionalProperties: {description: "A topic setting's value, as a string, number or boolean."}
    DefinedTopic:
      type: object
      required: [name]
      properties:
        name: {type: string}
        partitions: {type: integer}
        replicas: {type: integer}
        config: {$ref: "#/components/schemas/DefinedSettings"}
    DefinedQueue:
      type: object
      required: [name]
      properties:
        name: {type: string}
        topic: {type: string, description: The default is the queue's name.}
        jobs: {type: boolean}
        by_key: {type: boolean}
        priorities: {type: boolean}
        dead_letter_topic: {type: string}
        lease: {type: string}
        max_attempts: {type: integer}
        retry_first: {type: string}
        retry_max: {type: string}
        retries: {type: array, items: {type: string}}
        hold: {type: string}
        running_max: {type: integer}
        rate: {type: string}
        key_running_max: {type: integer}
        key_rate: {type: string}
        from_beginning: {type: boolean, description: Applies only when the queue is created.}
        from_time: {type: string, description: "The start of a backfill queue's range, such as 2026-01-31T12:00:00Z."}
        to_time: {type: string, description: "The end of the range, exclusive."}
        paused: {type: boolean, description: "If omitted, it stays as it is."}
        config: {type: object, additionalProperties: {type: string}, description: "Further settings by name. Those that are omitted have their defaults."}
    DefinedRoute:
      type: object
      required: [name, source]
      properties:
        name: {type: string}
        source: {type: string}
        rules:
          type: array
          items:
            type: object
            required: [condition, target]
            properties:
              condition: {type: string}
              target: {type: string}
        all_matches: {type: boolean}
        default_target: {type: string}
        dead_letter_topic: {type: string}
        from_beginning: {type: boolean, description: Applies only when the route is created.}
        paused: {type: boolean, description: "If omitted, it stays as it is."}
    DefinedSchedule:
      type: object
      required: [topic, name]
      properties:
        topic: {type: string}
        name: {type: string}
        cron: {type: string}
        zone: {type: string, description: The default is UTC.}
        every: {type: string}
        start: {type: string, description: "No firing is earlier, and intervals are counted from it. A time with its zone, such as 2026-01-31T12:00:00Z."}
        job_id: {type: string}
        job_type: {type: string}
        key: {type: string}
        key_base64: {type: string}
        value: {type: string}
        value_base64: {type: string}
        headers:
          type: array
          items:
            type: object
            required: [name]
            properties:
              name: {type: string}
              value: {type: string}
              value_base64: {type: string}
        partition: {type: integer}
        skip_if_open: {type: boolean}
        paused: {type: boolean, description: "If omitted, it stays as it is."}
    DefinedAcl:
      type: object
      required: [principal, operation, resource_type]
      properties:
        principal: {type: string, description: "`User:NAME`, `User:*` or `Role:NAME`."}
        permission: {type: string, enum: [allow, deny]}
        operation: {type: string, description: Such as read or describe-configs.}
        resource_type: {type: string, description: "Such as topic, group or cluster."}
        name: {type: string, description: Required except for the cluster.}
        pattern: {type: string, enum: [literal, prefixed]}
        host: {type: string}
    DefinitionsPlan:
      type: object
      required: [dry_run, changes, unchanged, warnings]
      properties:
        dry_run: {type: boolean}
        changes:
          type: array
          items:
            type: object
            required: [action, kind, name, differences]
            properties:
              action: {type: string, enum: [create, update, delete]}
              kind: {type: string, enum: [topic, queue, route, schedule, acl, exchange, binding]}
              name: {type: string}
              differences:
                type: array
                items:
                  type: object
                  required: [field]
                  properties:
                    field: {type: string}
                    from: {description: "The value before, if there was one."}
                    to: {description: "The value afterwards, if there is one."}
              data_loss: {type: string, description: The data that the change destroys.}
        unchanged: {type: integer}
        warnings: {type: array, items: {type: string}}
    JobState:
      type: string
      enum: [scheduled, pending, in_flight, completed, dead, cancelled, ended]
    Problem:
      type: object
      description: An error in the format of RFC 9457.
      required: [type, title, status, detail, code, name, hint, retriable, outcome_unknown]
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string}
        code: {type: string, description: Such as GQ-1100.}
        name: {type: string, description: Such as UNKNOWN_TOPIC.}
        hint: {type: string}
        retriable: {type: boolean, description: "The request had no effect, and a retry may succeed."}
        outcome_unknown: {type: boolean, description: The request may have taken effect.}
    Bytes:
      type: object
      description: "Stored bytes. They are never parsed, so numbers in JSON values keep every digit."
      required: [encoding, data, size, truncated]
      properties:
        encoding: {type: string, enum: [utf8, base64], description: base64 only if the bytes are not valid UTF-8.}
        data: {type: string}
        size: {type: integer, description: The complete size in bytes.}
        truncated: {type: boolean}
    Credentials:
      type: object
      description: Either user and password, or token.
      properties:
        user: {type: string}
        password: {type: string, format: password}
        token: {type: string, format: password}
    Session:
      type: object
      required: [principal, login_method, roles, access, may_describe_cluster, security_mode, exposed_listeners, broker, version]
      properties:
        principal: {type: string}
        login_method: {type: string, enum: [none, password, token, certificate, oidc]}
        roles: {type: array, items: {type: string}, description: "The roles from the identity provider, such as corp:staff. Empty for a local user."}
        csrf_token: {type: string, description: Present if the caller has a session cookie.}
        access: {type: string, enum: [read, write], description: What http.api allows. ACLs apply in addition.}
        may_describe_cluster: {type: boolean, description: "Whether the caller may see the brokers, their health and their rates."}
        security_mode: {type: string, enum: [open, observe, enforced]}
        exposed_listeners: {type: array, items: {type: string}, description: The client listeners that other machines can reach.}
        broker: {type: integer, description: The broker that responded.}
        version: {type: string}
    Cluster:
      type: object
      required: [id, name, answered_by, controller_voters, feature_level, metadata_version, topics, partitions, leaderless_partitions, under_replicated_partitions, health, brokers]
      properties:
        id: {type: string}
        name: {type: string, description: "The setting cluster_name, which may be empty."}
        last_backup_ms: {type: integer, format: int64, description: The time of the newest restore point that a backup has stored.}
        answered_by: {type: integer}
        controller: {type: integer, description: Absent while the controller has no leader.}
        controller_voters: {type: array, items: {type: integer}}
        feature_level: {type: integer}
        metadata_version: {type: integer, format: int64}
        topics: {type: integer}
        partitions: {type: integer}
        leaderless_partitions: {type: integer}
        under_replicated_partitions: {type: integer, description: Partitions with a replica on a broker that is down.}
        health: {$ref: "#/components/schemas/Health"}
        brokers: {type: array, items: {$ref: "#/components/schemas/Broker"}}
    Health:
      type: object
      required: [status, summary, problems]
      properties:
        status: {type: string, enum: [healthy, degraded, unavailable]}
        summary: {type: string, description: One sentence.}
        problems: {type: array, items: {$ref: "#/components/schemas/HealthProblem"}}
    HealthProblem:
      type: object
      required: [kind, message, advice]
      properties:
        kind: {type: string, enum: [broker_down, no_controller, leaderless, disk_full, replica_corrupt, upgrade_pending]}
        message: {type: string}
        advice: {type: string}
        broker: {type: integer}
    Broker:
      type: object
      required: [id, alive, rack, version, feature_level, listeners, replicas, leaders, disk_full]
      properties:
        id: {type: integer}
        alive: {type: boolean}
        rack: {type: string}
        version: {type: string, description: Empty if the broker is down.}
        feature_level: {type: integer}
        listeners: {type: object, additionalProperties: {type: string}}
        replicas: {type: integer}
        leaders: {type: integer}
        disk_full: {type: boolean}
        status: {$ref: "#/components/schemas/BrokerStatus", description: "Only under /brokers, and only if the broker responded."}
        error: {$ref: "#/components/schemas/Problem"}
    BrokerStatus:
      type: object
      required: [started_ms, disk_free_bytes, stored_bytes, peers]
      properties:
        started_ms: {type: integer, format: int64}
        disk_free_bytes: {type: integer, format: int64}
        stored_bytes: {type: integer, format: int64}
        disk_full_in_s: {type: integer, format: int64, description: Extrapolated from the last 15 minutes. Absent unless the stored data is growing.}
        last_scrub_ms: {type: integer, format: int64}
        peers: {type: array, items: {$ref: "#/components/schemas/Peer"}}
    Peer:
      type: object
      required: [broker, state, silent_ms, deaths]
      properties:
        broker: {type: integer}
        state: {type: string, enum: [UNKNOWN, ALIVE, DEAD, STALLED]}
        silent_ms: {type: integer, format: int64, description: "-1 if it was never heard."}
        deaths: {type: integer, format: int64}
    BrokerList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Broker"}}
    Rates:
      type: object
      required: [interval_ms, samples, unavailable_brokers]
      properties:
        interval_ms: {type: integer}
        samples: {type: array, items: {$ref: "#/components/schemas/RateSample"}, description: "Oldest first, summed over the brokers that responded."}
        unavailable_brokers: {type: array, items: {type: integer}}
    RateSample:
      type: object
      required: [time_ms, produce_bytes_per_s, produce_batches_per_s, fetch_bytes_per_s, queue_deliveries_per_s, rejected_per_s]
      properties:
        time_ms: {type: integer, format: int64}
        produce_bytes_per_s: {type: number}
        produce_batches_per_s: {type: number}
        fetch_bytes_per_s: {type: number}
        queue_deliveries_per_s: {type: number}
        rejected_per_s: {type: number}
    Topic:
      type: object
      required: [name, id, partitions, replicas, leaderless_partitions]
      properties:
        name: {type: string}
        id: {type: string}
        partitions: {type: integer}
        replicas: {type: integer}
        leaderless_partitions: {type: integer}
        loading: {type: boolean, description: Whether a restore or an import is filling the topic. It then rejects producers.}
        source: {type: string, description: "What a restore, import or mirror has loaded it from."}
        records: {type: integer, format: int64, description: Retained offsets. Absent if a partition has no reachable replica.}
        bytes: {type: integer, format: int64, description: "The size of one copy, including the records in the object store. Absent like records."}
        tier: {$ref: "#/components/schemas/TierSizes"}
        config: {type: object, additionalProperties: {type: string}, description: Every setting in effect. Absent in lists.}
        queues: {type: array, items: {type: string}, description: Absent in lists.}
        add_partitions_warning:
          type: string
          description: What adding partitions breaks, if the topic is compacted or deduplicates. Absent in lists.
    TierSizes:
      type: object
      description: Present if the topic is tiered or still has records in the object store, and every partition has a reachable replica.
      required: [local_bytes, remote_bytes, upload_lag_bytes]
      properties:
        local_bytes: {type: integer, format: int64, description: The size of one copy on the disks.}
        remote_bytes: {type: integer, format: int64}
        upload_lag_bytes: {type: integer, format: int64, description: An estimate of the records that are not uploaded yet.}
    TopicPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Topic"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    NewTopic:
      type: object
      properties:
        partitions: {type: integer}
        replicas: {type: integer}
        config: {type: object, additionalProperties: {type: string}}
        dry_run: {type: boolean}
    TopicChange:
      type: object
      description: Changes either the settings or the partitions.
      properties:
        partitions: {type: integer, description: The new total.}
        set: {type: object, additionalProperties: {type: string}}
        unset: {type: array, items: {type: string}}
    Partition:
      type: object
      required: [topic, partition, preferred_leader, term, healthy, diagnosis, replicas]
      properties:
        topic: {type: string}
        partition: {type: integer}
        leader: {type: integer}
        preferred_leader: {type: integer}
        term: {type: integer, format: int64}
        start_offset: {type: integer, format: int64}
        end_offset: {type: integer, format: int64}
        bytes: {type: integer, format: int64, description: "Counts each record once, including those in the object store."}
        tier: {$ref: "#/components/schemas/PartitionTier"}
        healthy: {type: boolean, description: It has a leader that accepts writes.}
        diagnosis: {type: string, description: "Why there is no leader, and what to do."}
        replicas: {type: array, items: {$ref: "#/components/schemas/Replica"}}
    PartitionTier:
      type: object
      description: Present if the topic is tiered, or the partition still has records in the object store.
      required: [local_start_offset, uploaded_end_offset, local_bytes, remote_bytes, upload_lag_bytes]
      properties:
        local_start_offset: {type: integer, format: int64, description: Earlier records are only in the object store.}
        uploaded_end_offset: {type: integer, format: int64, description: The first retained offset that is not uploaded.}
        local_bytes: {type: integer, format: int64, description: On the disk of one replica.}
        remote_bytes: {type: integer, format: int64}
        upload_lag_bytes: {type: integer, format: int64, description: An estimate of the records that are not uploaded yet.}
        hold: {$ref: "#/components/schemas/EvictionHold"}
        failure: {type: string, description: "Why the leader uploads or deletes nothing, or why a read failed within the last minute."}
    EvictionHold:
      type: object
      description: The oldest record that has to stay on the disks.
      required: [kind, offset]
      properties:
        kind: {type: string, enum: [queue, route, transaction, half_message, delayed_record]}
        offset: {type: integer, format: int64}
    Replica:
      type: object
      required: [broker, role, term, bytes]
      properties:
        broker: {type: integer}
        role: {type: string, description: "LEADER, FOLLOWER, CANDIDATE, LEARNER, CLOSED, DAMAGED, REBUILDING, DISTRUSTED or UNREACHABLE."}
        term: {type: integer, format: int64}
        end_offset: {type: integer, format: int64}
        lag: {type: integer, format: int64, description: Records behind the most advanced replica.}
        bytes: {type: integer, format: int64}
        error: {type: string}
    PartitionPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Partition"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    LeaderTransfer:
      type: object
      properties:
        broker: {type: integer, description: The default is the preferred leader.}
    LeaderMove:
      type: object
      required: [topic, partition, from, to]
      properties:
        topic: {type: string}
        partition: {type: integer}
        from: {type: integer}
        to: {type: integer}
    LeaderPlan:
      type: object
      required: [moves]
      properties:
        moves: {type: array, items: {$ref: "#/components/schemas/LeaderMove"}}
    LeaderBalance:
      type: object
      description: Exactly one of dry_run and approved is required.
      properties:
        dry_run: {type: boolean}
        approved: {$ref: "#/components/schemas/LeaderPlan"}
    Header:
      type: object
      required: [name]
      properties:
        name: {type: string}
        value: {$ref: "#/components/schemas/Bytes"}
    Record:
      type: object
      required: [partition, offset, timestamp_ms, headers]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp_ms: {type: integer, format: int64}
        key: {$ref: "#/components/schemas/Bytes"}
        value: {$ref: "#/components/schemas/Bytes"}
        headers: {type: array, items: {$ref: "#/components/schemas/Header"}}
    RecordPage:
      type: object
      required: [items, tail, scanned_records, scanned_bytes, remaining, undecodable_batches, waiting, unavailable_partitions, read_errors]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Record"}}
        next: {type: string, description: Pass it as after. Absent once every available partition was searched to its end.}
        tail: {type: string, description: "The readable end of each partition, as a cursor for /events or for a later search with order=oldest."}
        scanned_records: {type: integer, format: int64}
        scanned_bytes: {type: integer, format: int64}
        remaining: {type: integer, format: int64, description: Offsets that were not searched yet.}
        undecodable_batches: {type: integer, format: int64, description: Batches that were skipped because they cannot be decoded.}
        waiting:
          type: array
          description: The partitions that end in records which are not readable until an open transaction ends.
          items:
            type: object
            required: [partition, records]
            properties:
              partition: {type: integer}
              records: {type: integer, format: int64, description: "Offsets from the transaction's first record on, including later markers."}
              transaction: {type: string, description: "The transactional id, if the caller may describe it."}
        unavailable_partitions: {type: array, items: {type: integer}}
        read_errors:
          type: array
          description: The causes for the unavailable partitions whose read failed, such as a missing object of a tiered topic.
          items:
            type: object
            required: [partition, error]
            properties:
              partition: {type: integer}
              error: {$ref: "#/components/schemas/Problem"}
    NewHeader:
      type: object
      required: [name]
      properties:
        name: {type: string}
        value: {type: string}
        value_base64: {type: string}
    NewRecord:
      type: object
      properties:
        partition: {type: integer, description: "By default the key's hash selects it, as in the Java SDK."}
        key: {type: string}
        key_base64: {type: string}
        value: {description: "A string is stored as its text, and any other JSON value exactly as written."}
        value_base64: {type: string}
        headers: {type: array, items: {$ref: "#/components/schemas/NewHeader"}}
        delay_ms: {type: integer, format: int64}
    Produced:
      type: object
      required: [partition, offset]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
    Group:
      type: object
      required: [name, members, topics]
      properties:
        name: {type: string}
        members: {type: integer}
        topics: {type: integer}
        lag: {type: integer, format: int64, description: Records after the committed offsets. Absent if it cannot be determined.}
        lag_ms: {type: integer, format: int64, description: The age of the oldest of those records.}
    GroupPage:
      type: object
      required: [items, total, unavailable_partitions]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Group"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
        unavailable_partitions: {type: array, items: {type: integer}, description: Partitions whose items are missing.}
    Exchange:
      type: object
      required: [name, type]
      properties:
        name: {type: string, description: "In a virtual host other than /, it starts with the host's name and a dot."}
        type: {type: string, enum: [direct, fanout, topic, headers]}
        durable: {type: boolean, description: "Only compared with the declarations of clients. The default is true."}
        auto_delete: {type: boolean, description: Whether it is deleted with its last binding.}
        internal: {type: boolean, description: Whether it accepts messages only from other exchanges.}
        alternate: {type: string, description: The exchange for messages that match no binding.}
        delayed: {type: boolean, description: Whether it honours the header x-delay.}
    ExchangePage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Exchange"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    Binding:
      type: object
      description: It has either a queue or an exchange as its destination.
      required: [source]
      properties:
        source: {type: string}
        queue: {type: string}
        exchange: {type: string}
        routing_key: {type: string}
        arguments: {type: object, additionalProperties: {type: string}, description: "For a headers exchange. A value is text unless it names its type, as in `(integer) 5`."}
    BindingPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Binding"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    TemporaryQueue:
      type: object
      required: [name, id, broker, exclusive, auto_delete]
      properties:
        name: {type: string}
        id: {type: string, description: Distinguishes it from other queues that had its name.}
        broker: {type: integer, description: It has the messages in its memory.}
        exclusive: {type: boolean}
        auto_delete: {type: boolean}
        messages: {type: integer, format: int64, description: "Those that wait for a consumer. Absent, like consumers, if the broker did not respond."}
        consumers: {type: integer}
    TemporaryQueuePage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/TemporaryQueue"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
    Route:
      type: object
      required: [name, id, source, rules, all_matches, dead_letter_topic, state, lag, partitions, unavailable_partitions]
      properties:
        name: {type: string}
        id: {type: string}
        source: {type: string}
        rules:
          type: array
          items: {type: object, required: [condition, target], properties: {condition: {type: string}, target: {type: string}}}
        all_matches: {type: boolean, description: "Whether every matching rule applies, or only the first."}
        default_target: {type: string, description: Receives the records that match no rule.}
        dead_letter_topic: {type: string}
        state: {type: string, enum: [running, paused, stalled, unavailable]}
        lag: {type: integer, format: int64, description: "Source offsets that have not been routed, in the available partitions."}
        partitions: {type: array, items: {$ref: "#/components/schemas/RoutePartition"}}
        unavailable_partitions: {type: array, items: {type: integer}, description: Source partitions whose leader did not report.}
    RoutePartition:
      type: object
      required: [partition, offset, end_offset, lag]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64, description: Every record below it has been routed.}
        end_offset: {type: integer, format: int64}
        lag: {type: integer, format: int64}
        error: {type: string, description: Why the partition is stalled.}
    RoutePage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Route"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    RouteChange:
      type: object
      required: [paused]
      properties:
        paused: {type: boolean}
    Transaction:
      type: object
      required: [id, state, started_ms, timeout_ms, partitions, groups]
      properties:
        id: {type: string, description: The transactional id.}
        current_id: {type: string, description: Tells this transaction from the next one with the same transactional id.}
        state: {type: string, enum: [open, committing, aborting]}
        started_ms: {type: integer, format: int64}
        timeout_ms: {type: integer, format: int64}
        partitions:
          type: array
          items: {type: object, required: [topic, partition], properties: {topic: {type: string}, partition: {type: integer}}}
        groups: {type: array, items: {type: string}, description: The consumer groups for which it commits offsets.}
    TransactionPage:
      type: object
      required: [items, total, unavailable_partitions]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Transaction"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
        unavailable_partitions: {type: array, items: {type: integer}, description: Partitions whose items are missing.}
    TransactionAbort:
      type: object
      required: [aborted]
      properties:
        aborted: {type: boolean, description: False if no transaction was open.}
    GroupDetails:
      type: object
      required: [name, epoch, rebalancing, members, offsets]
      properties:
        name: {type: string}
        current_id: {type: string, description: Send it as expected_id to delete the group only while it has these offsets.}
        epoch: {type: integer}
        rebalancing: {type: integer, description: Partitions that are moving between members.}
        lag: {type: integer, format: int64}
        lag_ms: {type: integer, format: int64}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        offsets: {type: array, items: {$ref: "#/components/schemas/GroupOffset"}}
    Member:
      type: object
      required: [id, instance, client_id, host, topics, partitions]
      properties:
        id: {type: string}
        instance: {type: string}
        client_id: {type: string}
        host: {type: string}
        topics: {type: array, items: {type: string}}
        partitions: {type: integer}
    GroupOffset:
      type: object
      required: [topic, partition]
      properties:
        topic: {type: string}
        partition: {type: integer}
        committed: {type: integer, format: int64}
        end_offset: {type: integer, format: int64}
        lag: {type: integer, format: int64}
        lag_ms: {type: integer, format: int64}
        member: {type: string}
    OffsetReset:
      type: object
      description: "Either dry_run with a target, or only approved."
      properties:
        dry_run: {type: boolean}
        topic: {type: string, description: The default is every partition for which the group has an offset.}
        partitions: {type: array, items: {type: integer}}
        to: {type: string, enum: [earliest, latest, timestamp, offset, shift]}
        value: {type: integer, format: int64, description: "Epoch milliseconds, an offset, or a signed number of records. The result is clamped to the retained offsets."}
        approved: {$ref: "#/components/schemas/OffsetPlan"}
    OffsetChange:
      type: object
      required: [topic, topic_id, partition, from, to]
      properties:
        topic: {type: string}
        topic_id: {type: string}
        partition: {type: integer}
        from: {type: integer, format: int64, description: "-1 means no committed offset."}
        to: {type: integer, format: int64}
    OffsetPlan:
      type: object
      required: [changes]
      properties:
        changes: {type: array, items: {$ref: "#/components/schemas/OffsetChange"}}
    OffsetResetResult:
      type: object
      required: [applied, plan, undo]
      properties:
        applied: {type: boolean}
        plan: {$ref: "#/components/schemas/OffsetPlan"}
        undo: {$ref: "#/components/schemas/OffsetPlan", description: Send it as approved to restore the previous offsets.}
    QueueSettings:
      type: object
      description: Responses have every field. A request changes only the fields that it has.
      properties:
        lease_ms: {type: integer, format: int64}
        max_attempts: {type: integer}
        retry_first_ms: {type: integer, format: int64}
        retry_max_ms: {type: integer, format: int64}
        retry_ms: {type: array, items: {type: integer, format: int64}}
        hold_ms: {type: integer, format: int64}
        running_max: {type: integer}
        rate: {type: string, description: "Such as 100/s, or empty for no limit."}
        key_running_max: {type: integer}
        key_rate: {type: string}
        paused: {type: boolean}
        config: {type: object, additionalProperties: {type: string}, description: "Further settings by name, such as redelivery. A request changes only those that it names."}
    NewQueue:
      type: object
      properties:
        jobs: {type: boolean, description: "Creates a job queue, whose topic has the same name."}
        topic: {type: string, description: The default is the queue's name. A missing topic is created.}
        partitions: {type: integer, description: For a new topic.}
        from_beginning: {type: boolean, description: Also delivers the records that the topic already holds.}
        from_time_ms:
          type: integer
          format: int64
          description: >-
            Creates a backfill queue, which starts at each partition's first record with at least this timestamp. With either time, the
            topic must exist, from_beginning is ignored, and jobs must be false. Neither time may be in the future.
        to_time_ms:
          type: integer
          format: int64
          description: The queue finishes before each partition's first record with at least this timestamp.
        by_key: {type: boolean}
        priorities: {type: boolean}
        dead_letter_topic: {type: string}
        settings: {$ref: "#/components/schemas/QueueSettings"}
    Depth:
      type: object
      required: [ready, leased, retrying, delayed, dead, cancelled, acknowledged, oldest_ms]
      properties:
        ready: {type: integer, format: int64}
        leased: {type: integer, format: int64}
        retrying: {type: integer, format: int64, description: "In backoff, debounced, or waiting for a step."}
        delayed: {type: integer, format: int64}
        dead: {type: integer, format: int64}
        cancelled: {type: integer, format: int64}
        acknowledged: {type: integer, format: int64}
        oldest_ms: {type: integer, format: int64}
    Queue:
      type: object
      required: [name, id, topic, partitions, jobs, by_key, priorities, dead_letter_topic, finished, settings, depth, unavailable_partitions]
      properties:
        name: {type: string}
        id: {type: string}
        topic: {type: string}
        partitions: {type: integer}
        jobs: {type: boolean}
        by_key: {type: boolean}
        priorities: {type: boolean}
        dead_letter_topic: {type: string}
        from_time_ms: {type: integer, format: int64, description: The start of a backfill queue's range.}
        to_time_ms: {type: integer, format: int64, description: "The end of the range, exclusive."}
        finished: {type: boolean, description: "The range has an end, and no partition has a record left to deliver."}
        settings: {$ref: "#/components/schemas/QueueSettings"}
        depth: {$ref: "#/components/schemas/Depth", description: Summed over the available partitions.}
        unavailable_partitions: {type: array, items: {type: integer}}
    QueuePage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Queue"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    Worker:
      type: object
      required: [name, leased, waiting, tags, types]
      properties:
        name: {type: string}
        leased: {type: integer, format: int64}
        waiting: {type: boolean}
        idle_ms: {type: integer, format: int64}
        tags: {type: array, items: {type: string}}
        types: {type: array, items: {type: string}}
    WorkerPage:
      type: object
      required: [items, unavailable_partitions]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Worker"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        unavailable_partitions: {type: array, items: {type: integer}, description: Partitions whose items are missing.}
    DeadLetter:
      type: object
      required: [id, attempts, cause, history, record]
      properties:
        id: {type: string, description: PARTITION-OFFSET in the dead-letter topic.}
        queue_id: {type: string, description: Send it as expected_id to change a letter of this queue only.}
        job_id: {type: string}
        attempts: {type: integer}
        cause: {type: string}
        history: {type: string}
        record: {$ref: "#/components/schemas/Record", description: The original record. Lists omit its value and headers.}
    DeadLetterPage:
      type: object
      required: [items, unavailable_partitions]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/DeadLetter"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        unavailable_partitions: {type: array, items: {type: integer}, description: Partitions whose items are missing.}
    Filter:
      type: object
      description: An item must match every field. An empty filter matches all items.
      properties:
        ids: {type: array, items: {type: string}, description: Dead letters only.}
        cause: {type: string, description: "Dead letters only. Text in the last cause, ignoring case."}
        job_id: {type: string}
        key: {type: string}
        state: {$ref: "#/components/schemas/JobState", description: Jobs only.}
        type: {type: string, description: Jobs only.}
        batch: {type: string, description: Jobs only.}
        q: {type: string, description: "Jobs only. Text in the id, key or type, ignoring case."}
    BulkPlan:
      type: object
      required: [action, queue_id, filter, count, end_offsets]
      properties:
        action: {type: string, enum: [redrive, discard, cancel, run-now, purge]}
        queue_id: {type: string}
        filter: {$ref: "#/components/schemas/Filter"}
        count: {type: integer, format: int64}
        end_offsets: {type: array, items: {type: integer, format: int64}, description: Items that arrive after these offsets are not changed. Empty for a purge.}
    BulkChange:
      type: object
      description: Exactly one of dry_run and approved is required.
      properties:
        filter: {$ref: "#/components/schemas/Filter"}
        dry_run: {type: boolean}
        approved: {$ref: "#/components/schemas/BulkPlan", description: The unchanged response of the dry run.}
        rate: {type: integer, description: The maximum number of items per second.}
    Operation:
      type: object
      required: [id, action, target, state, total, done, started_ms]
      properties:
        id: {type: string}
        action: {type: string}
        target: {type: string}
        state: {type: string, enum: [running, completed, failed, cancelled]}
        total: {type: integer, format: int64}
        done: {type: integer, format: int64}
        started_ms: {type: integer, format: int64}
        error: {$ref: "#/components/schemas/Problem"}
        findings: {type: array, items: {type: string}, description: The first 100 problems that a verification has found.}
    OperationList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Operation"}}
    NewJob:
      type: object
      properties:
        id: {type: string, description: "The default is the Idempotency-Key header, or else a random id."}
        type: {type: string}
        key: {type: string}
        payload: {description: "A string is stored as text, unless the header Gq-Job-Format is json. Any other value is stored as JSON, exactly as written."}
        payload_base64: {type: string, description: Stored as bytes.}
        priority: {type: integer}
        delay_ms: {type: integer, format: int64}
        timeout_ms: {type: integer, format: int64}
        run_at_ms: {type: integer, format: int64, description: "The earliest start, in milliseconds since 1970 and at most a year ahead. Excludes delay_ms."}
        max_attempts: {type: integer}
        max_retry: {type: integer, description: "Another spelling of max_attempts, which does not count the first attempt."}
        tags: {type: array, items: {type: string}}
        headers: {type: object, additionalProperties: {type: string}, description: "Up to 100, such as traceparent. Names must not start with gq-. A worker finds them in the leased record."}
        batch: {type: string, description: "The batch that counts the job, of up to 230 characters."}
        backoff_ms: {type: array, items: {type: integer, format: int64}, description: "Up to 20 delays, one after each failure, of which the last one repeats. Overrides the queue's backoff."}
        ttl_ms: {type: integer, format: int64, description: "The job is dead if an attempt would start later than this after it became due."}
        replace: {type: boolean, description: Replaces a cancelled job with the same key and id.}
        debounce_ms: {type: integer, format: int64, description: "Supersedes the job with the same key and type that has not started, and waits this long for a newer one. Requires a key, and excludes delay_ms and run_at_ms."}
        debounce_max_ms: {type: integer, format: int64, description: "Ends that wait at the latest this long after the first job of the series."}
    NewJobs:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/NewJob"}}
    EnqueuedList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Enqueued"}, description: In the order of the request.}
    Batch:
      type: object
      required: [name, open, completed, dead, cancelled]
      properties:
        name: {type: string}
        open: {type: integer, format: int64, description: "Jobs that have not ended, including delayed ones."}
        completed: {type: integer, format: int64}
        dead: {type: integer, format: int64}
        cancelled: {type: integer, format: int64}
        completion: {$ref: "#/components/schemas/Job", description: The completion job. Absent until the batch is sealed.}
    BatchResult:
      type: object
      required: [batch, completed, dead, cancelled]
      properties:
        batch: {type: string}
        completed: {type: integer, format: int64}
        dead: {type: integer, format: int64}
        cancelled: {type: integer, format: int64}
    Enqueued:
      type: object
      required: [id, created]
      properties:
        id: {type: string}
        created: {type: boolean, description: False if the queue already knew the key and id.}
        known_type: {type: string, description: "The type of the job that the queue already knew, if it differs from the requested one. The requested job does not run."}
    Attempt:
      type: object
      required: [ended_ms, worker, text]
      properties:
        ended_ms: {type: integer, format: int64}
        worker: {type: string}
        text: {type: string, description: "The cause of the failure, or the result."}
    Job:
      type: object
      required: [id, key, type, priority, partition, offset, state, attempts, history]
      properties:
        id: {type: string}
        queue_id: {type: string, description: Send it as expected_id to change a job of this queue only.}
        key: {type: string}
        type: {type: string}
        priority: {type: integer}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        state: {$ref: "#/components/schemas/JobState"}
        attempts: {type: integer}
        worker: {type: string}
        due_ms: {type: integer, format: int64}
        retry_at_ms: {type: integer, format: int64}
        progress: {type: string}
        result: {type: string}
        result_format: {type: string, enum: [text], description: "The result is text, even if it parses as JSON."}
        result_dropped: {type: boolean, description: "The job has completed, but its result was not stored."}
        result_dropped_reason: {type: string}
        enqueued_ms: {type: integer, format: int64, description: "When it entered the queue. It does so again when its delay ends, and when a dead job is retried."}
        started_ms: {type: integer, format: int64, description: When it was last leased to a worker.}
        ended_ms: {type: integer, format: int64}
        batch: {type: string, description: The batch that counts it.}
        after_batch: {type: string, description: "The batch that a completion job still waits for. Its due_ms is then the end of the year 9999."}
        dead_letter: {type: string}
        history: {type: array, items: {$ref: "#/components/schemas/Attempt"}}
        waiting_for: {$ref: "#/components/schemas/Step", description: The step that a scheduled job waits for.}
        steps: {type: array, items: {$ref: "#/components/schemas/Step"}, description: "In the order in which they were first stored. Absent in lists, and if there are none."}
        superseded_by: {type: string, description: "For a debounced job that was cancelled, the id of the later job with the same key that runs in its place. That job may have been superseded too."}
        payload: {$ref: "#/components/schemas/Bytes", description: "Absent in lists and once retention has deleted the record, as are the following fields."}
        payload_format: {type: string, enum: [text, json, bytes], description: Absent if the payload is unmarked.}
        tags: {type: array, items: {type: string}}
        headers: {type: object, additionalProperties: {type: string}}
        timeout_ms: {type: integer, format: int64}
        max_attempts: {type: integer}
        backoff_ms: {type: array, items: {type: integer, format: int64}}
        ttl_ms: {type: integer, format: int64}
        debounce_ms: {type: integer, format: int64}
        debounce_max_ms: {type: integer, format: int64}
    StepKind:
      type: string
      enum: [step, checkpoint, sleep, signal, children]
      description: "The first value of a step or signal is final, whereas each save replaces that of a checkpoint."
    Step:
      type: object
      description: Its kind and name identify it within its job.
      required: [kind, name, state, started_ms]
      properties:
        kind: {$ref: "#/components/schemas/StepKind"}
        name: {type: string}
        state: {type: string, enum: [starting, waiting, completed, timed_out], description: "Children are starting until the handler has enqueued them all. Only the wait for a signal times out."}
        value: {type: string, description: "Of a completed step, checkpoint or signal. It is stored like a job's result, and is empty if there is none."}
        value_format: {type: string, enum: [text], description: "The value is text, even if it parses as JSON."}
        started_ms: {type: integer, format: int64}
        ended_ms: {type: integer, format: int64}
        until_ms: {type: integer, format: int64, description: "Approximately when a sleep or the wait for a signal ends, while it is waiting."}
        batch: {type: string, description: The batch that the children belong to.}
        batch_result: {$ref: "#/components/schemas/BatchResult", description: "How the children ended, once the step has completed."}
    NewStep:
      type: object
      required: [lease, name]
      properties:
        lease: {type: string}
        kind: {$ref: "#/components/schemas/StepKind", description: The default is step.}
        name: {type: string, description: 1 to 255 printable characters.}
        value: {description: "For a step or checkpoint, at most 64 KB. A string is stored as text, unless the header Gq-Job-Format is json. Any other value is stored exactly as written."}
        duration_ms: {type: integer, format: int64, description: "For a step, how long it ran."}
        timeout_ms: {type: integer, format: int64, description: "Required for a sleep or signal: how long to wait, at most a year. The first request sets it."}
        enqueued: {type: boolean, description: "For children: they have all been enqueued into the batch that an earlier request returned."}
    NewSteps:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/NewStep"}}
    SavedStep:
      type: object
      properties:
        error: {$ref: "#/components/schemas/Problem", description: "Such as LEASE_LOST or STEP_LIMIT_EXCEEDED. The other fields are then absent."}
        step: {$ref: "#/components/schemas/Step", description: "As it is stored, which may be from an earlier request or signal."}
        attempt: {type: integer, description: "The number of the current attempt, which every new step resets to 1."}
    SavedSteps:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/SavedStep"}, description: In the order of the request.}
    Signal:
      type: object
      required: [name]
      properties:
        name: {type: string, description: 1 to 255 printable characters.}
        value: {description: "At most 64 KB, and true by default. A string is stored as text, unless the header Gq-Job-Format is json. Any other value is stored exactly as written."}
    JobPage:
      type: object
      required: [items, unavailable_partitions]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Job"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        unavailable_partitions: {type: array, items: {type: integer}, description: Partitions whose items are missing.}
    UnmatchedJobs:
      type: object
      required: [type, tags, jobs, at_least, summary]
      properties:
        type: {type: string, description: Empty for jobs without one.}
        tags: {type: array, items: {type: string}}
        jobs: {type: integer, format: int64}
        at_least: {type: boolean, description: "Counting is limited, so there may be more."}
        summary: {type: string}
    UnmatchedJobsList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/UnmatchedJobs"}}
    LeaseRequest:
      type: object
      required: [worker]
      properties:
        worker: {type: string, description: Unique among the queue's workers.}
        max: {type: integer, description: "1 to 1,000. The default is 1."}
        wait_ms: {type: integer, format: int64, description: "0 to 60,000. The default is 0."}
        tags: {type: array, items: {type: string}}
        types: {type: array, items: {type: string}}
    Lease:
      type: object
      required: [lease, lease_ms, attempt, isolation, record]
      properties:
        lease: {type: string, description: "Identifies the lease in later requests, to any broker."}
        lease_ms: {type: integer, format: int64}
        attempt: {type: integer, description: Starts at 1.}
        isolation: {type: string, enum: [none, suspect, exclusive], description: "A suspect may have crashed an earlier worker. Run one suspect at a time, and an exclusive one alone."}
        job_id: {type: string}
        type: {type: string}
        timeout_ms: {type: integer, format: int64}
        batch: {type: string, description: The batch that counts the job.}
        batch_result: {$ref: "#/components/schemas/BatchResult", description: For a completion job.}
        record: {$ref: "#/components/schemas/Record", description: Its value is the job's payload.}
        steps: {type: array, items: {$ref: "#/components/schemas/Step"}, description: "Absent if no step can be stored: below feature level 5, and outside job queues."}
    LeaseList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Lease"}}
    Completion:
      type: object
      properties:
        result: {description: "A string is stored as text, unless the header Gq-Job-Format is json. Any other value is stored exactly as written. A result of more than 64 KB completes the job and is dropped."}
        result_dropped: {type: string, description: "Instead of a result, the reason why the worker cannot send it."}
    Failure:
      type: object
      required: [cause]
      properties:
        cause: {type: string, description: "One of more than 4,000 characters is shortened in the middle."}
        retry: {type: boolean, description: "If false, the record becomes a dead letter immediately."}
        delay_ms: {type: integer, format: int64, description: Overrides the queue's backoff.}
    Extension:
      type: object
      properties:
        lease_ms: {type: integer, format: int64}
        progress: {type: string}
    Release:
      type: object
      properties:
        delay_ms: {type: integer, format: int64}
    Settlement:
      type: object
      description: Requires exactly one of complete, fail, release and extend.
      required: [lease]
      properties:
        lease: {type: string}
        complete: {$ref: "#/components/schemas/Completion"}
        fail: {$ref: "#/components/schemas/Failure"}
        release: {$ref: "#/components/schemas/Release"}
        extend: {$ref: "#/components/schemas/Extension"}
    Settlements:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Settlement"}}
    SettlementOutcome:
      type: object
      properties:
        error: {$ref: "#/components/schemas/Problem", description: Absent if the settlement took effect.}
    SettlementOutcomes:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/SettlementOutcome"}, description: In the order of the request.}
    Schedule:
      type: object
      description: A delayed record or a recurring one.
      required: [partition, offset, due_ms]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
        current_id: {type: string, description: Send it as expected_id to change only this record or schedule.}
        due_ms: {type: integer, format: int64, description: The end of the year 9999 while a schedule is paused or a job waits for a batch.}
        name: {type: string}
        paused: {type: boolean}
        skip_if_open: {type: boolean}
        last_fired_ms: {type: integer, format: int64, description: The due time of a named schedule's last firing.}
        last_job_id: {type: string, description: "The job of that firing. Its key is the schedule's."}
        last_skipped_ms: {type: integer, format: int64, description: The due time of its last skipped firing.}
        after_batch: {type: string, description: The batch that a completion job waits for.}
        cron: {type: string}
        zone: {type: string}
        every_ms: {type: integer, format: int64}
        job_id: {type: string}
        job_type: {type: string}
        key: {$ref: "#/components/schemas/Bytes"}
        value: {$ref: "#/components/schemas/Bytes", description: Only the beginning of a long value.}
    SchedulePage:
      type: object
      required: [items, total, unavailable_partitions]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Schedule"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
        unavailable_partitions: {type: array, items: {type: integer}, description: Partitions whose items are missing.}
    NamedSchedulePage:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Schedule"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
    ScheduledTopic:
      type: object
      required: [name, waiting]
      properties:
        name: {type: string}
        waiting: {type: integer, format: int64}
    ScheduledTopicPage:
      type: object
      required: [items, total, unavailable_brokers]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/ScheduledTopic"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
        unavailable_brokers: {type: array, items: {type: integer}}
    NewSchedule:
      type: object
      description: "Requires one of cron and every_ms, and one of record and job."
      properties:
        cron: {type: string}
        zone: {type: string}
        every_ms: {type: integer, format: int64}
        record: {$ref: "#/components/schemas/NewRecord"}
        job: {$ref: "#/components/schemas/NewJob"}
        skip_if_open: {type: boolean, description: Skips a firing while the job of the last one has not ended.}
    SavedSchedule:
      type: object
      required: [offset, due_ms, replaced]
      properties:
        offset: {type: integer, format: int64}
        due_ms: {type: integer, format: int64}
        replaced: {type: boolean}
    Setting:
      type: object
      required: [key, value, origin, startup_value, needs_restart]
      properties:
        key: {type: string}
        value: {type: string}
        origin: {type: string, description: "default, a file and line, an environment variable, a flag, or set-config for a change that lasts until the broker restarts."}
        startup_value: {type: string}
        needs_restart: {type: boolean}
    BrokerSettings:
      type: object
      required: [broker, settings]
      properties:
        broker: {type: integer}
        settings: {type: array, items: {$ref: "#/components/schemas/Setting"}}
        error: {$ref: "#/components/schemas/Problem"}
    BrokerSettingsList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/BrokerSettings"}}
    SettingsChange:
      type: object
      properties:
        set: {type: object, additionalProperties: {type: string}}
        reset: {type: array, items: {type: string}}
        dry_run: {type: boolean}
    Move:
      type: object
      required: [topic, partition, origin, replicas, target, state, detail, bytes_copied, bytes_total, started_ms]
      properties:
        topic: {type: string}
        partition: {type: integer}
        origin: {type: array, items: {type: integer}}
        replicas: {type: array, items: {type: integer}}
        target: {type: array, items: {type: integer}}
        state: {type: string, enum: [queued, copying, removing, blocked]}
        detail: {type: string}
        bytes_copied: {type: integer, format: int64}
        bytes_total: {type: integer, format: int64}
        started_ms: {type: integer, format: int64}
    MovePage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Move"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    MoveTarget:
      type: object
      required: [topic, partition, replicas]
      properties:
        topic: {type: string}
        partition: {type: integer}
        replicas: {type: array, items: {type: integer}}
    MoveTargetList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/MoveTarget"}, description: The partitions whose target changed.}
    ReplicaAssignment:
      type: object
      required: [replicas]
      properties:
        replicas: {type: array, items: {type: integer}, description: The preferred leader first.}
    ReplicaCount:
      type: object
      required: [count]
      properties:
        count: {type: integer}
    Scaling:
      type: object
      required: [brokers, rebalancing, moves]
      properties:
        brokers: {type: array, items: {$ref: "#/components/schemas/ScalingBroker"}}
        rebalancing: {type: boolean}
        moves: {type: integer}
    ScalingBroker:
      type: object
      required: [broker, state, voter, replicas]
      properties:
        broker: {type: integer}
        state: {type: string, enum: [active, draining, drained, removing]}
        voter: {type: boolean}
        replicas: {type: integer}
        blocked: {type: string, description: Why its drain cannot finish.}
    PlannedMove:
      type: object
      required: [topic, partition, from, to, bytes]
      properties:
        topic: {type: string}
        partition: {type: integer}
        from: {type: array, items: {type: integer}}
        to: {type: array, items: {type: integer}}
        bytes: {type: integer, format: int64}
    Load:
      type: object
      required: [replicas, leaders, bytes]
      properties:
        replicas: {type: integer}
        leaders: {type: integer}
        bytes: {type: integer, format: int64}
    LoadChange:
      type: object
      required: [broker, before, after]
      properties:
        broker: {type: integer}
        before: {$ref: "#/components/schemas/Load"}
        after: {$ref: "#/components/schemas/Load"}
    ScalingPlan:
      type: object
      description: The controller plans again if the cluster changes while it carries out the plan.
      required: [action, moves, brokers]
      properties:
        action: {type: string}
        moves: {type: array, items: {$ref: "#/components/schemas/PlannedMove"}}
        brokers: {type: array, items: {$ref: "#/components/schemas/LoadChange"}}
    ScalingChange:
      type: object
      description: Exactly one of dry_run and approved is required.
      properties:
        dry_run: {type: boolean}
        approved: {$ref: "#/components/schemas/ScalingPlan"}
        replicas_min: {type: integer, description: For a rebalance and its dry run. Raises partitions with fewer replicas to this count.}
    About:
      type: object
      required: [cluster_name]
      properties:
        cluster_name: {type: string, description: "The setting cluster_name, which may be empty."}
        identity_provider: {type: string, description: The host at which browsers can sign in. Absent without single sign-on.}
    SignIn:
      type: object
      required: [location]
      properties:
        location: {type: string, description: The page of the identity provider.}
    NewRecords:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/NewRecord"}}
    Written:
      type: object
      required: [written, duplicates]
      properties:
        written: {type: integer}
        duplicates: {type: array, items: {type: integer}, description: The indexes of the items that deduplication already knew.}
    Truncation:
      type: object
      description: "Without before_offset or before_ms, a plan includes every record."
      properties:
        dry_run: {type: boolean}
        partition: {type: integer, description: The default is all partitions.}
        before_offset: {type: integer, format: int64, description: The first offset to keep. It needs partition.}
        before_ms: {type: integer, format: int64, description: Keeps everything from the first record of this time or later.}
        approved: {$ref: "#/components/schemas/TruncationPlan"}
    TruncationPlan:
      type: object
      required: [topic_id, offsets, partitions]
      properties:
        topic_id: {type: string}
        offsets: {type: integer, format: int64}
        partitions: {type: array, items: {$ref: "#/components/schemas/DeletedRange"}}
    DeletedRange:
      type: object
      required: [partition, start_offset, end_offset]
      properties:
        partition: {type: integer}
        start_offset: {type: integer, format: int64}
        end_offset: {type: integer, format: int64, description: The first offset that is kept.}
    Readers:
      type: object
      required: [readers, writers, retention_holds, unavailable_brokers]
      properties:
        readers: {type: array, items: {$ref: "#/components/schemas/Reader"}, description: A group is listed once it has committed an offset.}
        writers: {type: array, items: {$ref: "#/components/schemas/Writer"}, description: A topic cannot be deleted while a route writes to it.}
        retention_holds: {type: array, items: {$ref: "#/components/schemas/RetentionHold"}}
        unavailable_brokers: {type: array, items: {type: integer}}
    Reader:
      type: object
      required: [kind, name, backlog]
      properties:
        kind: {type: string, enum: [group, queue, route]}
        name: {type: string}
        backlog: {type: integer, format: int64}
    Writer:
      type: object
      required: [kind, name, dead_letters]
      properties:
        kind: {type: string, enum: [queue, route]}
        name: {type: string}
        dead_letters: {type: boolean, description: Whether it writes only its dead letters to the topic.}
    RetentionHold:
      type: object
      required: [kind, partitions, records]
      properties:
        kind: {type: string, enum: [queue, route, transaction, half_message, delayed_record]}
        partitions: {type: integer}
        records: {type: integer, format: int64, description: From the first held record to the end. Delayed records are copied forward when retention reaches them.}
    Flow:
      type: object
      required: [interval_ms, samples, unavailable_brokers]
      properties:
        interval_ms: {type: integer}
        samples: {type: array, items: {$ref: "#/components/schemas/FlowSample"}, description: Oldest first. Times at which a partition had no report are left out. The history is in the brokers' memory.}
        unavailable_brokers: {type: array, items: {type: integer}}
    FlowSample:
      type: object
      required: [time_ms, in_per_s, out_per_s, backlog]
      properties:
        time_ms: {type: integer, format: int64}
        in_per_s: {type: number}
        out_per_s: {type: number}
        backlog: {type: integer, format: int64}
        dead_per_s: {type: number, description: "Of a queue, the part of out_per_s that died."}
        wait_ms: {type: number, description: "Of a queue, the mean time until a record's first delivery. Absent if none was delivered."}
        duration_ms: {type: number, description: "Of a queue, the mean time from a record's delivery to its acknowledgement. Absent if none was acknowledged."}
    HalfMessage:
      type: object
      required: [group, id, partition, offset, state, prepared_ms, checks, records]
      properties:
        group: {type: string}
        id: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        state: {type: string, enum: [pending, dead]}
        prepared_ms: {type: integer, format: int64}
        checks: {type: integer}
        next_check_ms: {type: integer, format: int64}
        records: {type: integer}
        key: {$ref: "#/components/schemas/Bytes", description: The first 1 KB of the first record's key.}
        value: {$ref: "#/components/schemas/Bytes"}
    HalfMessagePage:
      type: object
      required: [items, unavailable_partitions]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/HalfMessage"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        unavailable_partitions: {type: array, items: {type: integer}}
    HalfMessageSelection:
      type: object
      required: [group, id]
      properties:
        group: {type: string}
        id: {type: string}
    Poll:
      type: object
      required: [member, topics]
      properties:
        member: {type: string, description: A name that no other consumer of the group uses.}
        topics: {type: array, items: {type: string}}
        cursor: {type: string, description: "From the previous response, once its records are processed."}
        max: {type: integer, description: "1 to 1,000. The default is 100."}
        wait_ms: {type: integer, description: "Up to 60,000. The default is 0."}
        session_ms: {type: integer, description: "The default is 45,000."}
        start: {type: string, enum: [earliest, latest], description: For partitions without a committed offset. The default is earliest.}
    Polled:
      type: object
      required: [items, cursor, committed, partitions, undecodable_batches, read_errors]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/ConsumedRecord"}}
        cursor: {type: string}
        committed: {type: boolean, description: "False if the cursor was rejected, because the member had lost a partition. Those records are delivered again."}
        partitions: {type: integer, description: How many are assigned to the member.}
        undecodable_batches: {type: integer, format: int64, description: "Batches that were skipped, because their producer encoded them incorrectly."}
        read_errors:
          type: array
          description: The partitions whose stored records cannot be read, such as at a missing object. A poll without items fails with that error instead.
          items:
            type: object
            required: [topic, partition, error]
            properties:
              topic: {type: string}
              partition: {type: integer}
              error: {$ref: "#/components/schemas/Problem"}
    ConsumedRecord:
      type: object
      required: [topic, partition, offset, timestamp_ms, headers]
      properties:
        topic: {type: string}
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp_ms: {type: integer, format: int64}
        key: {$ref: "#/components/schemas/Bytes"}
        value: {$ref: "#/components/schemas/Bytes"}
        headers: {type: array, items: {$ref: "#/components/schemas/Header"}}
    Leave:
      type: object
      required: [member]
      properties:
        member: {type: string}
        cursor: {type: string}
    Left:
      type: object
      required: [committed]
      properties:
        committed: {type: boolean, description: As in a poll.}
    RouteRule:
      type: object
      required: [condition, target]
      properties:
        condition: {type: string}
        target: {type: string}
    RouteDraft:
      type: object
      properties:
        name: {type: string, description: "Only for a new route, and then required like source."}
        source: {type: string}
        from_beginning: {type: boolean, description: Only for a new route. Also routes the records that the source already has.}
        rules: {type: array, items: {$ref: "#/components/schemas/RouteRule"}}
        all_matches: {type: boolean}
        default_target: {type: string}
        dead_letter_topic: {type: string, description: "The default is the present one, or NAME-dead."}
        dry_run: {type: boolean, description: "Changes nothing, and returns where the most recent records would go."}
        sample: {type: integer, description: "The number of those records, up to 1,000. The default is 20."}
    RouteOutcome:
      type: object
      required: [dead_letter_topic, warnings]
      properties:
        dead_letter_topic: {type: string}
        warnings: {type: array, items: {type: string}, description: Likely mistakes in the rules.}
        records: {type: array, items: {$ref: "#/components/schemas/RoutedRecord"}, description: Only in a dry run. Oldest first.}
    RoutedRecord:
      type: object
      required: [partition, offset, timestamp_ms, targets, unparsable, rejection, mismatches]
      properties:
        partition: {type: integer}
        offset: {type: integer, format: int64}
        timestamp_ms: {type: integer, format: int64}
        key: {type: string, description: "The first 200 bytes as UTF-8, like value."}
        value: {type: string}
        targets: {type: array, items: {type: string}}
        unparsable: {type: boolean}
        rejection: {type: string, description: "Why it would become a dead letter, or empty."}
        mismatches: {type: array, items: {type: string}, description: "If no rule matches, why each of the first five does not."}
    User:
      type: object
      required: [name, superuser, tenant_admin, disabled, certificate_login, password_login, roles]
      properties:
        name: {type: string}
        current_id: {type: string, description: Send it as expected_id to change only this user.}
        tenant: {type: string}
        superuser: {type: boolean}
        tenant_admin: {type: boolean}
        disabled: {type: boolean}
        certificate_login: {type: boolean}
        password_login: {type: boolean}
        roles: {type: array, items: {type: string}}
    UserPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/User"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    NewUser:
      type: object
      required: [name]
      properties:
        name: {type: string}
        superuser: {type: boolean}
        tenant_admin: {type: boolean}
        certificate_login: {type: boolean}
        roles: {type: array, items: {type: string}}
        password: {type: string, description: "8 to 1,024 printable ASCII characters."}
        generate_password: {type: boolean, description: "Generates the password, and returns it."}
    UserChange:
      type: object
      description: Omitted fields keep their values.
      properties:
        superuser: {type: boolean}
        tenant_admin: {type: boolean}
        disabled: {type: boolean}
        certificate_login: {type: boolean}
        roles: {type: array, items: {type: string}, description: Replaces all roles.}
    NewPassword:
      type: object
      properties:
        password: {type: string, description: "8 to 1,024 printable ASCII characters."}
        generate_password: {type: boolean, description: "Generates the password, and returns it."}
    GeneratedPassword:
      type: object
      properties:
        password: {type: string, description: Only if the broker generated it. It cannot be retrieved again.}
    Token:
      type: object
      required: [id, owner, description, created_ms]
      properties:
        id: {type: string}
        owner: {type: string}
        description: {type: string}
        created_ms: {type: integer, format: int64}
        expires_ms: {type: integer, format: int64}
        token: {type: string, description: "The secret text, only when it is created."}
    TokenPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Token"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    NewToken:
      type: object
      required: [owner]
      properties:
        owner: {type: string}
        description: {type: string}
        lifetime_ms: {type: integer, format: int64, description: "The default, 0, means that it never expires."}
    ResourceType:
      type: string
      enum: [topic, group, cluster, transactional-id, delegation-token, user]
    Acl:
      type: object
      description: Responses have every field.
      required: [principal, operation, resource_type]
      properties:
        principal: {type: string, description: "User:NAME, User:* or Role:NAME."}
        permission: {type: string, enum: [allow, deny], description: The default is allow.}
        operation: {type: string, enum: [all, read, write, create, delete, alter, describe, cluster-action, describe-configs, alter-configs, idempotent-write, create-tokens, describe-tokens, two-phase-commit]}
        resource_type: {$ref: "#/components/schemas/ResourceType", description: Queues are groups.}
        name: {type: string, description: "A name, a prefix or *. Optional for the cluster."}
        pattern: {type: string, enum: [literal, prefixed], description: The default is literal.}
        host: {type: string, description: "An IP address. The default is *."}
    AclPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Acl"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    AclList:
      type: object
      required: [items]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Acl"}}
    DeletedAcls:
      type: object
      required: [deleted]
      properties:
        deleted: {type: integer, format: int64}
    IssuerSettings:
      type: object
      required: [url, audiences]
      properties:
        url: {type: string, description: "The claim iss of its tokens, exactly."}
        audiences: {type: array, items: {type: string}, description: The claim aud must contain one of them.}
        user_claim: {type: string, description: A JSON pointer. The default is /sub.}
        roles_claim: {type: string, description: "A JSON pointer, such as /groups."}
        required_claims: {type: object, additionalProperties: {type: string}, description: The value that the claim at each JSON pointer must have or contain.}
        keys_url: {type: string, description: Replaces discovery.}
        keys: {type: string, description: A JWK set of public keys that replaces discovery.}
        max_lifetime_ms: {type: integer, format: int64, description: Tokens that expire later are rejected. The default is 24 hours.}
        clock_skew_ms: {type: integer, format: int64, description: The default is 60 seconds.}
        dry_run: {type: boolean}
    Issuer:
      type: object
      required: [alias, url, audiences, user_claim, required_claims, max_lifetime_ms, clock_skew_ms, key_ids]
      properties:
        alias: {type: string}
        current_id: {type: string, description: Send it as expected_id to change only this issuer.}
        url: {type: string}
        audiences: {type: array, items: {type: string}}
        user_claim: {type: string}
        roles_claim: {type: string}
        required_claims: {type: object, additionalProperties: {type: string}}
        keys_url: {type: string}
        keys: {type: string}
        max_lifetime_ms: {type: integer, format: int64}
        clock_skew_ms: {type: integer, format: int64}
        key_ids: {type: array, items: {type: string}, description: The signing keys that the responding broker has.}
        keys_fetched_ms: {type: integer, format: int64}
        problem: {type: string, description: Why the latest attempt to fetch the keys failed.}
    IssuerPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Issuer"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    IssuerChange:
      type: object
      required: [issuer, grants]
      properties:
        issuer: {$ref: "#/components/schemas/Issuer", description: With the result of a trial fetch of its keys.}
        previous: {$ref: "#/components/schemas/Issuer", description: Absent if the issuer is new.}
        grants: {type: array, items: {$ref: "#/components/schemas/Acl"}, description: "The existing grants for User:* and for its users and roles."}
    IssuerDeletion:
      type: object
      required: [acls, quotas]
      properties:
        acls: {type: array, items: {$ref: "#/components/schemas/Acl"}}
        quotas: {type: array, items: {$ref: "#/components/schemas/Quota"}}
    TokenToCheck:
      type: object
      required: [token]
      properties:
        token: {type: string}
    TokenCheck:
      type: object
      required: [accepted, roles]
      properties:
        accepted: {type: boolean}
        user: {type: string, description: "Such as corp:ann."}
        roles: {type: array, items: {type: string}}
        expires_ms: {type: integer, format: int64}
        problem: {type: string, description: The check that failed.}
    Quota:
      type: object
      required: [limits, current_id]
      properties:
        current_id: {type: string, description: Send it as expected_id to change the quota only while it has these limits.}
        user: {type: string, description: "A name, or <default> for every user."}
        client_id: {type: string}
        ip: {type: string}
        limits: {type: object, additionalProperties: {type: number}, description: "Per second and broker: producer_byte_rate, consumer_byte_rate, request_rate and connection_creation_rate."}
    QuotaPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Quota"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    QuotaChange:
      type: object
      description: "A quota applies to a user, a client id, both, or an IP address alone."
      properties:
        user: {type: string, description: "A name, or <default> for every user."}
        client_id: {type: string}
        ip: {type: string}
        set: {type: object, additionalProperties: {type: number}}
        unset: {type: array, items: {type: string}}
        dry_run: {type: boolean}
    TenantLimits:
      type: object
      properties:
        topics_max: {type: integer, description: "0 means unlimited, as for the other limits."}
        partitions_max: {type: integer}
        bytes_max: {type: integer, format: int64}
    Tenant:
      type: object
      required: [name, topics_max, partitions_max, bytes_max, topics, partitions, bytes]
      properties:
        name: {type: string}
        current_id: {type: string, description: Send it as expected_id to change only this tenant.}
        topics_max: {type: integer, description: "0 means unlimited, as for the other limits."}
        partitions_max: {type: integer}
        bytes_max: {type: integer, format: int64}
        topics: {type: integer}
        partitions: {type: integer}
        bytes: {type: integer, format: int64}
    TenantPage:
      type: object
      required: [items, total]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Tenant"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
    SecurityModeChange:
      type: object
      required: [mode]
      properties:
        mode: {type: string, enum: [open, observe, enforced]}
    AuditEvent:
      type: string
      enum: [login, session_end, denial, admin, security_change, peer_refused, certificate]
    AuditEntry:
      type: object
      description: Text that does not apply is empty.
      required: [time_ms, broker, event, outcome, principal, method, token_id, address, listener, operation, resource, detail, count]
      properties:
        time_ms: {type: integer, format: int64}
        broker: {type: integer}
        event: {type: string}
        outcome: {type: string, enum: [success, failure, observed]}
        principal: {type: string}
        method: {type: string}
        token_id: {type: string}
        address: {type: string}
        listener: {type: string}
        operation: {type: string}
        resource: {type: string}
        detail: {type: string}
        count: {type: integer, format: int64, description: The number of events that the entry stands for.}
    AuditPage:
      type: object
      required: [items, unavailable_brokers]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/AuditEntry"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        unavailable_brokers: {type: array, items: {type: integer}}
    Connection:
      type: object
      required: [broker, protocol, listener, address, port, encrypted, principal, client, opened_ms, produces_to]
      properties:
        broker: {type: integer}
        protocol: {type: string, enum: [grpc, kafka, amqp, http]}
        listener: {type: string}
        address: {type: string}
        port: {type: integer}
        encrypted: {type: boolean}
        principal: {type: string, description: The caller of the latest request.}
        client: {type: string, description: "Kafka's client id, or the user agent."}
        opened_ms: {type: integer, format: int64}
        produces_to: {type: array, items: {type: string}, description: The first 20 topics that it has written to. Not recorded for HTTP.}
    ConnectionPage:
      type: object
      required: [items, total, unavailable_brokers]
      properties:
        items: {type: array, items: {$ref: "#/components/schemas/Connection"}}
        next: {type: string, description: Pass it as after. Absent on the last page.}
        total: {type: integer, format: int64}
        unavailable_brokers: {type: array, items: {type: integer}}
    Severity:
      type: string
      enum: [ok, skipped, warning, error]
    DoctorReport:
      type: object
      required: [status, checks]
      properties:
        status: {$ref: "#/components/schemas/Severity"}
        checks: {type: array, items: {$ref: "#/components/schemas/DoctorCheck"}}
    DoctorCheck:
      type: object
      required: [check, status, findings]
      properties:
        check: {type: string}
        status: {$ref: "#/components/schemas/Severity"}
        findings: {type: array, items: {$ref: "#/components/schemas/DoctorFinding"}}
    DoctorFinding:
      type: object
      required: [severity, problem, action]
      properties:
        severity: {$ref: "#/components/schemas/Severity"}
        problem: {type: string}
        action: {type: string}
    Verification:
      type: object
      properties:
        topics: {type: array, items: {type: string}, description: The default is all topics.}
        read_objects:
          type: boolean
          description: Download the objects of tiered topics and verify their checksums. By default, only their presence and size are checked.
    Recovery:
      type: object
      properties:
        dry_run: {type: boolean}
        allow_missing: {type: boolean, description: "Proceeds without unreachable or unusable replicas, abandoning the records that only they have. If the rest are no majority, only the most complete one is kept."}
        survivor: {type: integer, description: "Keeps only the replica on this broker, and abandons all others."}
        approved: {$ref: "#/components/schemas/RecoveryPlan"}
    RecoveryPlan:
      type: object
      required: [trusted, end_offset, leader]
      properties:
        trusted: {type: array, items: {$ref: "#/components/schemas/TrustedReplica"}, description: The replicas that regain their vote.}
        end_offset: {type: integer, format: int64, description: Acknowledged records from this offset on are lost.}
        reported_end_offset: {type: integer, format: int64, description: "The end offset that the last leader reported, or 0 if it is unknown."}
        leader: {type: integer, description: 0 in a dry run.}
    TrustedReplica:
      type: object
      required: [broker, last_term, last_index]
      properties:
        broker: {type: integer}
        last_term: {type: integer, format: int64}
        last_index: {type: integer, format: int64}
        alone: {type: boolean, description: "It becomes the only member, and all other replicas are abandoned and rebuilt from it."}
    StoreAdoption:
      type: object
      description: If approved has the result of a dry run, the request is rejected for another store or state.
      properties:
        dry_run: {type: boolean}
        approved: {$ref: "#/components/schemas/TieringStore"}
    TieringStore:
      type: object
      required: [location, state]
      properties:
        location: {type: string}
        state: {type: string, enum: [current, unmarked, older, newer], description: Its marker compared with the cluster's.}
    Finalization:
      type: object
      properties:
        dry_run: {type: boolean}
    Upgrade:
      type: object
      required: [feature_level, target_level]
      properties:
        feature_level: {type: integer}
        target_level: {type: integer, description: The highest level that a broker supports.}
