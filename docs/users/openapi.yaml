openapi: 3.0.3
info:
  title: Quorate's HTTP API
  version: '1'
  description: Any member serves it at its client port. http.md explains the status codes.
servers:
  - url: http://127.0.0.1:7101
security:
  - {}
  - apiKey: []
paths:
  /v1/kv/{keyspace}/{key}:
    parameters:
      - $ref: '#/components/parameters/keyspace'
      - $ref: '#/components/parameters/key'
      - $ref: '#/components/parameters/timeout_ms'
    get:
      operationId: get
      parameters:
        - $ref: '#/components/parameters/level'
        - $ref: '#/components/parameters/max_staleness_ms'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/r'
        - $ref: '#/components/parameters/QuorateSession'
      responses:
        '200':
          description: The value.
          headers:
            ETag: {$ref: '#/components/headers/ETag'}
            Quorate-Revision: {$ref: '#/components/headers/QuorateRevision'}
            Quorate-Session: {$ref: '#/components/headers/QuorateSession'}
            Quorate-Context: {$ref: '#/components/headers/QuorateContext'}
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        '300':
          description: The key has several values.
          content: {application/json: {schema: {$ref: '#/components/schemas/Siblings'}}}
        default: {$ref: '#/components/responses/Error'}
    put:
      operationId: put
      parameters:
        - $ref: '#/components/parameters/ttl_ms'
        - $ref: '#/components/parameters/w'
        - $ref: '#/components/parameters/r'
        - $ref: '#/components/parameters/QuorateSession'
        - $ref: '#/components/parameters/QuorateContext'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatch'
      requestBody:
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        '200': {$ref: '#/components/responses/Done'}
        default: {$ref: '#/components/responses/Error'}
    delete:
      operationId: delete
      parameters:
        - $ref: '#/components/parameters/w'
        - $ref: '#/components/parameters/r'
        - $ref: '#/components/parameters/QuorateSession'
        - $ref: '#/components/parameters/QuorateContext'
        - $ref: '#/components/parameters/IfMatch'
        - $ref: '#/components/parameters/IfNoneMatch'
      responses:
        '200': {$ref: '#/components/responses/Done'}
        default: {$ref: '#/components/responses/Error'}
  /v1/range/{keyspace}:
    get:
      operationId: range
      parameters:
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/start'
        - $ref: '#/components/parameters/end'
        - $ref: '#/components/parameters/limit'
        - {name: delimiter, in: query, schema: {type: string}, description: 'Lists one level: keys that have it after the prefix come as one folder, whose name ends with it.'}
        - $ref: '#/components/parameters/timeout_ms'
        - $ref: '#/components/parameters/content'
        - $ref: '#/components/parameters/level'
        - $ref: '#/components/parameters/max_staleness_ms'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/group'
        - {name: token, in: query, schema: {type: string}, description: "Across partitions, in place of a revision: the first page's token."}
        - $ref: '#/components/parameters/r'
        - $ref: '#/components/parameters/QuorateSession'
      responses:
        '200':
          description: The keys in ascending order.
          content: {application/json: {schema: {$ref: '#/components/schemas/Range'}}}
        default: {$ref: '#/components/responses/Error'}
  /v1/watch/{keyspace}:
    get:
      operationId: watch
      parameters:
        - {name: key, in: query, schema: {type: string}, description: 'One key, in place of a range.'}
        - $ref: '#/components/parameters/keyspace'
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/start'
        - $ref: '#/components/parameters/end'
        - $ref: '#/components/parameters/from_revision'
        - $ref: '#/components/parameters/group'
        - {name: after, in: query, schema: {type: string}, description: 'In a partitioned keyspace: the token of a range or of an event.'}
        - $ref: '#/components/parameters/previous'
        - $ref: '#/components/parameters/level'
        - $ref: '#/components/parameters/QuorateSession'
        - $ref: '#/components/parameters/LastEventID'
      responses:
        '200':
          description: Server-sent events. The data of each is a Changes, or an Error if its type is error.
          content: {text/event-stream: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Error'}
components:
  securitySchemes:
    apiKey: {type: http, scheme: bearer}
  parameters:
    keyspace: {name: keyspace, in: path, required: true, schema: {type: string}, description: "The name of a keyspace, such as default."}
    key: {name: key, in: path, required: true, schema: {type: string}, description: "1 to 8,192 bytes. It may have slashes, and %XX for any byte."}
    level: {name: level, in: query, schema: {type: string, enum: [linearizable, session, bounded, eventual]}, description: "The consistency level. By default linearizable, or R replicas in a quorum keyspace."}
    max_staleness_ms: {name: max_staleness_ms, in: query, schema: {type: integer, format: int64, minimum: 1}, description: "Reads with bounded staleness."}
    revision: {name: revision, in: query, schema: {type: integer, format: int64, minimum: 0}, description: "Reads the data as it was at this revision."}
    r: {name: r, in: query, schema: {type: integer, format: int64, minimum: 0}, description: "How many replicas of a quorum keyspace are read."}
    w: {name: w, in: query, schema: {type: integer, format: int64, minimum: 0}, description: "How many replicas of a quorum keyspace sync the write."}
    timeout_ms: {name: timeout_ms, in: query, schema: {type: integer, minimum: 1}, description: "The deadline of the call."}
    ttl_ms: {name: ttl_ms, in: query, schema: {type: integer, format: int64, minimum: 0}, description: "The time to live: 1 second to 30 days."}
    prefix: {name: prefix, in: query, schema: {type: string}, description: "Only keys that begin so. Not together with end."}
    start: {name: start, in: query, schema: {type: string}, description: "The first key."}
    end: {name: end, in: query, schema: {type: string}, description: "The key after the last."}
    limit: {name: limit, in: query, schema: {type: integer, format: int64, minimum: 0}, description: "The most keys; 0 for all."}
    content: {name: content, in: query, schema: {type: string, enum: [values, keys, count]}, description: "What is returned."}
    from_revision: {name: from_revision, in: query, schema: {type: integer, format: int64, minimum: 0}, description: "The first revision to show. By default the next one."}
    group: {name: group, in: query, schema: {type: integer, minimum: 1}, description: "The group in the header of the response to go on from. A new keyspace of the same name is then refused."}
    previous: {name: previous, in: query, schema: {type: boolean}, description: "Whether events have the value before the change."}
    QuorateSession: {name: Quorate-Session, in: header, schema: {type: string}, description: "The token of the session's last response, or new."}
    QuorateContext: {name: Quorate-Context, in: header, schema: {type: string}, description: "In a quorum keyspace: replaces the values of the response that had this header."}
    IfMatch: {name: If-Match, in: header, schema: {type: string}, description: "The key's ETag, or * for any existing key."}
    IfNoneMatch: {name: If-None-Match, in: header, schema: {type: string, enum: ['*']}, description: "The key must be absent."}
    LastEventID: {name: Last-Event-ID, in: header, schema: {type: string}, description: "Goes on after this event: a revision or, across partitions, a token."}
  headers:
    ETag: {schema: {type: string}, description: "The key's mod revision. Not in a quorum keyspace."}
    QuorateRevision: {schema: {type: integer, format: int64}, description: The revision of the keyspace's group.}
    QuorateSession: {schema: {type: string}, description: The session's new token.}
    QuorateContext: {schema: {type: string}, description: For the next write of this key in a quorum keyspace.}
  responses:
    Done:
      description: The write is done.
      headers:
        ETag: {$ref: '#/components/headers/ETag'}
        Quorate-Revision: {$ref: '#/components/headers/QuorateRevision'}
        Quorate-Session: {$ref: '#/components/headers/QuorateSession'}
        Quorate-Context: {$ref: '#/components/headers/QuorateContext'}
      content: {application/json: {schema: {$ref: '#/components/schemas/Done'}}}
    Error:
      description: With 504 a write may have been done. With any other status it is not done.
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
  schemas:
    Number: {type: string, format: int64}
    Bytes: {type: string, format: byte}
    Header:
      type: object
      properties:
        node: {type: string}
        revision: {$ref: '#/components/schemas/Number'}
        level: {type: string}
    KeyValue:
      type: object
      properties:
        key: {$ref: '#/components/schemas/Bytes'}
        value: {$ref: '#/components/schemas/Bytes'}
        create_revision: {$ref: '#/components/schemas/Number'}
        mod_revision: {$ref: '#/components/schemas/Number'}
        version: {$ref: '#/components/schemas/Number'}
        lease: {$ref: '#/components/schemas/Number'}
    Done:
      type: object
      properties:
        header: {$ref: '#/components/schemas/Header'}
        deleted: {$ref: '#/components/schemas/Number'}
    Siblings:
      type: object
      properties:
        header: {$ref: '#/components/schemas/Header'}
        siblings: {type: array, items: {$ref: '#/components/schemas/Bytes'}}
    Range:
      type: object
      properties:
        kvs: {type: array, items: {$ref: '#/components/schemas/KeyValue'}}
        more: {type: boolean}
        count: {$ref: '#/components/schemas/Number'}
        header: {$ref: '#/components/schemas/Header'}
        session: {type: string}
    Event:
      type: object
      properties:
        type: {type: string, enum: [PUT, DELETE]}
        kv: {$ref: '#/components/schemas/KeyValue'}
        previous: {$ref: '#/components/schemas/KeyValue'}
    Changes:
      type: object
      properties:
        header: {$ref: '#/components/schemas/Header'}
        events: {type: array, items: {$ref: '#/components/schemas/Event'}}
        through: {$ref: '#/components/schemas/Number'}
    ErrorDetail:
      type: object
      properties:
        reason: {type: string}
        outcome: {type: string, enum: [NOT_DONE, DONE, UNKNOWN]}
        retry_after_ms: {$ref: '#/components/schemas/Number'}
        compacted_revision: {$ref: '#/components/schemas/Number'}
    Error:
      type: object
      properties:
        message: {type: string}
        detail: {$ref: '#/components/schemas/ErrorDetail'}
