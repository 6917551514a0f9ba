# The interface of a node, in OpenAPI 3.1. The build serves it as /openapi.json (src/build/java/OpenApiJson.java).
# What is in an envelope stands beside its schema, under x-sealed-schema.
openapi: "3.1.0"
info:
  title: Nova KMS
  version: set by the build
  summary: A distributed key management service for apps that run in TEEs.
  license: {name: Apache 2.0, identifier: Apache-2.0}
  description: >-
    Apps and peers prove their wallet with every request: they sign a nonce, together with the
    node's wallet and the time. The headers are the security schemes below.


    Bodies of apps, custodians and peers are sealed. What OpenAPI can say of such a body is that it
    is an envelope; the schema of what is in it stands beside that, under `x-sealed-schema`, and in
    the description of the route.


    The routes under `/kms/` and `/apps/` that take an envelope also work in a channel (protocol,
    section 22). The request then has the parameters `digest` and `channel`, both bodies are a
    `ChannelBody` with the same plaintext, and the response has no signature.


    The holder of a grant calls the routes under `/kms/` and `/apps/` as an instance calls the
    former, with its token in the header `x-app-grant` (protocol, section 23).


    An answer that the node has neither signed nor sealed is a hint at most, be it an error or not.


    Every error has the body `{"code", "message"}`. A path that does not exist is answered with 404
    `not_found`, or with 400 `bad_request` where it may be meant for the key of a value; a method
    that a path does not have with 405 `method_not_allowed` and the header `Allow`. `HEAD` is
    answered as `GET` without a body, and `OPTIONS` with the methods.


    A server may refuse a malformed URI by itself, before it asks the application: with 400, and
    with none of the headers or bodies that are described here.


    Fields that are not described may be added, and headers by the server; ignore them.
servers: [{url: /, description: This node.}]
tags:
  - {name: public, description: "For everyone: no proof, and bodies in plain."}
  - name: operators
    description: "For callers that the operator admits: by a token, an address or a wallet."
  - {name: apps, description: "For instances of apps: each request proven, and every body sealed."}
  - name: admins
    description: >-
      For an app's admins: the wallets in the JSON array under its key `nova-kms/admins`, or its owner
      if that key has no value.
  - name: custodians
    description: >-
      For the custodians of the master secret: every body sealed, by the key of their own.
  - {name: peers, description: "For the other nodes: each request proven, every body sealed."}
# Headers of many answers; not served.
x-headers:
  always: &always
    X-Request-Id: {$ref: "#/components/headers/RequestId"}
    Cache-Control: {$ref: "#/components/headers/NoStore"}
    X-Content-Type-Options: {$ref: "#/components/headers/NoSniff"}
  page: &page
    X-Request-Id: {$ref: "#/components/headers/RequestId"}
    Cache-Control: {$ref: "#/components/headers/NoCache"}
    X-Content-Type-Options: {$ref: "#/components/headers/NoSniff"}
    ETag: {$ref: "#/components/headers/ETag"}
  app: &app
    <<: *always
    X-KMS-Response-Signature: {$ref: "#/components/headers/ResponseSignature"}
    X-KMS-Next-Nonce: {$ref: "#/components/headers/NextNonce"}
  peer-error: &peer-error
    <<: *always
    X-KMS-Peer-Signature: {$ref: "#/components/headers/ResponseSignatureIfKnown"}
    X-KMS-Next-Nonce: {$ref: "#/components/headers/NextNonceIfKnown"}
  app-error: &app-error
    <<: *always
    X-KMS-Response-Signature: {$ref: "#/components/headers/ResponseSignatureIfKnown"}
    X-KMS-Next-Nonce: {$ref: "#/components/headers/NextNonceIfKnown"}
paths:
  /:
    get:
      tags: [public]
      operationId: overview
      summary: What this is and how to call it
      security: []
      responses:
        "200":
          description: What was asked for.
          content: {application/json: {schema: {$ref: "#/components/schemas/OverviewResponse"}}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /.well-known/attestation:
    post:
      tags: [public]
      operationId: attestation
      summary: Proves which image runs in this node's enclave, and that it holds the node's keys
      security: []
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/AttestationRequest"}}}
        required: true
      responses:
        "200":
          description: >-
            The document of AWS Nitro: COSE_Sign1 around CBOR. Its `nonce` is the request's, its
            `public_key` the node's teePubkey as a point, and `eth_addr` in the JSON of its
            `user_data` the node's wallet. Trust that key only with `X-KMS-Key-Signature`.
          content: {application/cbor: {schema: {format: binary, type: string}}}
          headers:
            <<: *always
            X-KMS-Key-Signature:
              description: >-
                The wallet's EIP-191 signature of `NovaKMS:EnclaveKey:` and the hex SHA-256 of the
                teePubkey as a DER SubjectPublicKeyInfo
              schema: {type: string, pattern: "^0x[0-9a-f]{130}$"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404":
          description: This node is in no enclave.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [not_found]}}}
          headers: *always
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJson"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /.well-known/cluster-key:
    get:
      tags: [public]
      operationId: clusterKey
      summary: Returns this node's endorsement of the key that signs key proofs
      description: A verifier needs the endorsements of a majority of the current members.
      security: []
      responses:
        "200":
          description: The endorsement.
          content: {application/json: {schema: {$ref: "#/components/schemas/ClusterKeyResponse"}}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /.well-known/secret-origin:
    get:
      tags: [public]
      operationId: secretOrigin
      summary: Returns the record of which enclave image generated a master secret
      security: []
      parameters:
        - name: hash
          in: query
          required: true
          description: The hash of the secret, up to the generation in question.
          schema: {type: string}
      responses:
        "200":
          description: The record.
          content: {application/json: {schema: {$ref: "#/components/schemas/OriginRecord"}}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "404":
          description: This node has no record for that hash.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [not_found]}}}
          headers: *always
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
  /admin/{operation}:
    post:
      tags: [operators]
      operationId: admin
      summary: Runs an operation of the node
      description: >-
        For the wallets in `KMS_OPERATORS`, also while the gate is closed. The operations are those
        of JMX, and `download` and `upload`, which carry a backup in chunks. The wallets in
        `KMS_BACKUP_OPERATORS` may use `status` and `download`.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters:
        - name: operation
          in: path
          required: true
          description: The operation.
          schema:
            type: string
            enum:
              [status, tick, push, pull, drain, resume, lost, backup, restore, download, upload,
               restore_older, read_older_journal, rotate_check, rotate_prepare, rotate_confirm,
               rotate_abort, use_secret, app_usage, check_app_deletion, delete_app_data,
               backup_and_prune, check_backup, restore_app, check_safety, restore_reviving,
               restore_app_with_erased, check_app, accept_app, rotate_prepare_exposed, readmit]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/AdminRequest"}
        required: true
      responses:
        "200":
          description: The result, sealed for the key that sent the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/AdminResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "404": {$ref: "#/components/responses/PersonError"}
        "409": {$ref: "#/components/responses/PersonError"}
        "507": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
  /apps/{app}/channel:
    post:
      tags: [admins]
      operationId: apps.channel
      summary: Opens a channel whose key also depends on ML-KEM-1024
      description: >-
        The proof signs `NovaKMS:ChannelAuth:…` (protocol, section 22).
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters:
        - {$ref: "#/components/parameters/AppInPath"}
        - {$ref: "#/components/parameters/Digest"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/ChannelRequest"}
        required: true
      responses:
        "200":
          description: The channel is open.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/ChannelResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
  /apps/{app}/keys/list:
    post:
      tags: [admins]
      operationId: keys.list
      summary: Lists the app's keys and secrets, with their state and last use
      description: >-
        For the app's admins, its owner and operators. The node asks every member. The list has
        every use since `complete_since_ms`, and proves nothing if that is null.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/KeyListRequest"}
        required: true
      responses:
        "200":
          description: The list, sealed for the key that sent the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/KeyListResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "409": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
  /apps/{app}/locks/disable:
    post:
      tags: [admins]
      operationId: locks.disable
      summary: Disables the keys with a name
      description: >-
        Nodes then refuse to derive or sign under the name and `<name>:…` with 403 `key_disabled`.
        The routes of locks admit the app's admins, its owner and operators, and are safe to repeat.
        They get 409 `upgrade_pending` while a member is or may be native.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/LockNameRequest"}
        required: true
      responses: &locks
        "200":
          description: The app's locks, sealed for the key that sent the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/LocksResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "409": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
        "507": {$ref: "#/components/responses/PersonError"}
  /apps/{app}/locks/enable:
    post:
      tags: [admins]
      operationId: locks.enable
      summary: Lifts locks on a name
      description: >-
        Lifts the signer's lock on exactly this name, and with `others` those of all wallets.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/LockNameRequest"}
        required: true
      responses: *locks
  /apps/{app}/locks/lift:
    post:
      tags: [admins]
      operationId: locks.lift
      summary: Lifts all locks of some wallets
      description: >-
        Only the owner and operators can lift the locks of another wallet.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/LockLiftRequest"}
        required: true
      responses: *locks
  /apps/{app}/locks/list:
    post:
      tags: [admins]
      operationId: locks.list
      summary: Lists the app's locks
      description: >-
        A majority of the members confirms the list.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/LockListRequest"}
        required: true
      responses: *locks
  /apps/{app}/locks/min-generation:
    post:
      tags: [admins]
      operationId: locks.minGeneration
      summary: Sets the signer's minimum generation
      description: >-
        Nodes refuse keys below the highest minimum of any wallet with 403 `generation_retired`.
        Raising it gets 409 `old_secrets` while a secret with a policy is older.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/LockMinimumRequest"}
        required: true
      responses: *locks
  /apps/{app}/grants/revoke:
    post:
      tags: [admins]
      operationId: grants.revokeAsAdmin
      summary: Ends all grants of a name
      description: >-
        As `/kms/grants/revoke`, for the app's admins, its owner and operators.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/GrantRevokeRequest"}
        required: true
      responses: *locks
  /apps/{app}/public-key:
    post:
      tags: [admins]
      operationId: apps.publicKey
      summary: Returns the public half of one of the app's signing keys
      description: >-
        As `POST /kms/public-key`.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/PublicKeyRequest"}
        required: true
      responses:
        "200":
          description: The result, sealed for the key that sent the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/PublicKeyResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
  /apps/{app}/secrets/delete:
    post:
      tags: [admins]
      operationId: secrets.delete
      summary: Deletes a secret
      description: >-
        As `DELETE /kms/data`, for the key `nova-kms/secrets/<name>`.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/SecretRequest"}
        required: true
      responses:
        "200":
          description: The result, sealed for the key that sent the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/SecretResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "404": {$ref: "#/components/responses/PersonError"}
        "409": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
  /apps/{app}/secrets/list:
    post:
      tags: [admins]
      operationId: secrets.list
      summary: Lists the secrets, without their values
      description: >-
        The secrets are sorted by name. A page has at most 1,000.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/SecretListRequest"}
        required: true
      responses:
        "200":
          description: The result, sealed for the key that sent the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/SecretListResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
  /apps/{app}/secrets/set:
    post:
      tags: [admins]
      operationId: secrets.set
      summary: Stores a secret
      description: >-
        As `PUT /kms/data`, for the key `nova-kms/secrets/<name>`, which the app reads. A plaintext
        `value` does not replace a secret with a policy, and gets 409 `policy_required`.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/SecretRequest"}
        required: true
      responses:
        "200":
          description: The result, sealed for the key that sent the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/SecretResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "409": {$ref: "#/components/responses/PersonError"}
        "507": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
  /apps/{app}/secrets/batch:
    post:
      tags: [admins]
      operationId: secrets.batch
      summary: Stores several secrets
      description: >-
        Each entry has the guarantees and the audit event of `POST /apps/{app}/secrets/set`. The
        batch is not a transaction.
      security: [{x-wallet-signature: [], x-wallet-nonce: [], x-wallet-timestamp: []}]
      parameters: [{$ref: "#/components/parameters/AppInPath"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/SecretBatchRequest"}
        required: true
      responses:
        "200":
          description: The result, sealed for the key that sent the request.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/BatchResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/PersonError"}
        "403": {$ref: "#/components/responses/PersonError"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/PersonError"}
  /console:
    get:
      tags: [public]
      operationId: console.page
      summary: The page; without the slash at the end, where it is, since its files are beside it
      security: []
      responses:
        "200":
          description: A page.
          content: {text/html: {schema: {type: string}}}
          headers:
            <<: *page
            Cross-Origin-Resource-Policy: {$ref: "#/components/headers/CrossOriginResourcePolicy"}
            Cross-Origin-Opener-Policy: {$ref: "#/components/headers/CrossOriginOpenerPolicy"}
            Permissions-Policy: {$ref: "#/components/headers/PermissionsPolicy"}
            Content-Security-Policy: {$ref: "#/components/headers/ContentSecurityPolicy"}
            Referrer-Policy: {$ref: "#/components/headers/ReferrerPolicy"}
        "302":
          description: It is elsewhere.
          headers:
            <<: *always
            Location: {$ref: "#/components/headers/Location"}
        "304": {$ref: "#/components/responses/PageNotModified"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/ConsoleOff"}
        "412": {$ref: "#/components/responses/OtherAnswer"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /console/state:
    get:
      tags: [public]
      operationId: console.state
      summary: What the page shows
      security: []
      responses:
        "200":
          description: What was asked for.
          content: {application/json: {schema: {$ref: "#/components/schemas/ConsoleResponse"}}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "404": {$ref: "#/components/responses/ConsoleOff"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  "/console/{name}":
    get:
      tags: [public]
      operationId: console.file
      summary: One of its files
      security: []
      parameters:
        - name: name
          in: path
          description: Of the file, such as `console.css`.
          required: true
          schema: {type: string}
      responses:
        "200":
          description: A file.
          content:
            text/html: {schema: {type: string}}
            text/css: {schema: {type: string}}
            text/javascript: {schema: {type: string}}
            "image/svg+xml": {schema: {type: string}}
          headers:
            <<: *page
            Cross-Origin-Resource-Policy: {$ref: "#/components/headers/CrossOriginResourcePolicy"}
            Cross-Origin-Opener-Policy: {$ref: "#/components/headers/CrossOriginOpenerPolicy"}
            Permissions-Policy: {$ref: "#/components/headers/PermissionsPolicy"}
            Content-Security-Policy: {$ref: "#/components/headers/ContentSecurityPolicy"}
            Referrer-Policy: {$ref: "#/components/headers/ReferrerPolicy"}
        "304": {$ref: "#/components/responses/PageNotModified"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404":
          description: There is no such file, or the console is off.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [not_found]}}}
          headers: *always
        "412": {$ref: "#/components/responses/OtherAnswer"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /custody:
    get:
      tags: [public]
      operationId: custody.file
      summary: The custody file of the master secret, which only custodians together can use
      security: []
      responses:
        "200":
          description: What was asked for.
          content: {application/json: {schema: {$ref: "#/components/schemas/CustodyFile"}}}
          headers: *page
        "304": {$ref: "#/components/responses/NotModified"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "404":
          description: This node has no custodians.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [not_found]}}}
          headers: *always
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "412": {$ref: "#/components/responses/OtherAnswer"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503":
          description: There is no custody file yet.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [service_unavailable]}}}
          headers:
            <<: *always
            Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
  /custody/copy:
    get:
      tags: [public]
      operationId: custody.copy
      summary: Returns the custody file with the origin records of its secret
      description: >-
        If there are records, the response is an array. The file comes first. Each string after it
        is `nova-kms-origin:` and an `OriginRecord` in Base64 without padding, from the newest
        generation back, for up to 48 KiB of records. If there are more, the last string is
        `nova-kms-older-origins:` and those records, one on each line, compressed with zlib and in
        the same Base64. The tools of every release read the file in this form.
      security: []
      responses:
        "200":
          description: The copy to keep.
          content:
            application/json:
              schema:
                oneOf:
                  - {$ref: "#/components/schemas/CustodyFile"}
                  - type: array
                    items:
                      oneOf: [{$ref: "#/components/schemas/CustodyFile"}, {type: string}]
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "404":
          description: This node has no custodians.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [not_found]}}}
          headers: *always
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /custody/key:
    get:
      tags: [public]
      operationId: custody.key
      summary: Returns the hybrid key for which custodians seal their shares
      description: The key lasts as long as the node's process. A closed node answers too.
      security: []
      responses:
        "200":
          description: The key, signed by the node's wallet.
          content: {application/json: {schema: {$ref: "#/components/schemas/ShareKey"}}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /custody/shares:
    post:
      tags: [custodians]
      operationId: custody.share
      summary: >-
        Takes a custodian's share: to recover the master secret on a node that lost it, or to
        rehearse that on one that has it
      description: >-
        The sender's key in the envelope is the custodian's own.


        In the envelope of the request: `ShareOffer`. In that of the answer: `ShareVerdict`. A
        refusal is sealed once the envelope has been opened. In both, `bound.request` is the SHA-256
        of the request's ciphertext in lower-case hex.
      security: []
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/ShareOffer"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/ShareVerdict"}
          headers: *always
        "400":
          description: "The request is malformed: the message names what is wrong."
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - properties:
                      code: {enum: [bad_custody_file, bad_request, share_key_changed, share_not_wanted, wrong_share]}
          headers: *always
        "403":
          description: >-
            `unauthorized`: the proof proves nothing, the registry does not know the wallet, or the
            envelope came before. `forbidden`: the registry does not let this caller do that.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [forbidden, unauthorized]}}}
          headers: *always
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "413": {$ref: "#/components/responses/TooLarge"}
        "415": {$ref: "#/components/responses/NotJson"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503":
          description: This node can't tell yet whether it needs the share.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [service_unavailable]}}}
          headers:
            <<: *always
            Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
  /health:
    get:
      tags: [public]
      operationId: health
      summary: Whether this node serves
      description: >-
        On a server that puts MicroProfile Health on the same port, as Payara does, the server
        answers instead, with the same status.
      security: []
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema:
                anyOf:
                  - {$ref: "#/components/schemas/HealthResponse"}
                  - {$ref: "#/components/schemas/ServerHealth"}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503":
          description: This node does not serve now. The message begins with the reason.
          content:
            application/json:
              schema:
                anyOf:
                  - allOf:
                      - {$ref: "#/components/schemas/ErrorBody"}
                      - {properties: {code: {enum: [service_unavailable]}}}
                  - {$ref: "#/components/schemas/ServerHealth"}
          headers:
            <<: *always
            Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
  /identity:
    get:
      tags: [public]
      operationId: identity
      summary: Who this node is, proven to whoever registers it
      description: Only while the registry does not vouch for the node.
      security: []
      parameters:
        - name: nonce
          in: query
          description: "16 to 64 random bytes in hex."
          required: true
          schema: {pattern: "^([0-9a-f]{2}){16,64}$"}
        - name: after_block
          in: query
          description: >-
            For members that wait for this node's removal. The node refuses unless it has read the
            registry at a later block, and signs `NovaKMS:Removed:<nonce>:<after_block>` instead.
          schema: {pattern: "^[0-9]{1,18}$"}
      responses:
        "200":
          description: What was asked for.
          content: {application/json: {schema: {$ref: "#/components/schemas/IdentityResponse"}}}
          headers: *always
        "400":
          description: There is no such nonce.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [bad_request]}}}
          headers: *always
        "403":
          description: The node is registered.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [forbidden, unauthorized]}}}
          headers: *always
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /kms/batch:
    post:
      tags: [apps]
      operationId: batch
      summary: Executes up to 100 operations under one proof and in one envelope
      description: >-
        A batch is not a transaction. Each operation has the guarantees and the audit event of its
        single request. For rate limits, a batch counts as one request per ten operations, rounded
        up. Derivations count less, and ECDSA on NIST curves and ML-DSA more, by their CPU time.
        The request's envelope holds a `BatchRequest`, and the response's a `BatchResponse`.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/BatchRequest"}
        required: true
      responses:
        "200":
          description: The batch was executed. Each result has its own status.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/BatchResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadRequest"}
        "403": {$ref: "#/components/responses/AppRefused"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUnavailable"}
  /kms/channel:
    post:
      tags: [apps]
      operationId: channel
      summary: Opens a channel whose key also depends on ML-KEM-1024
      description: >-
        The proof signs `NovaKMS:ChannelAuth:…` (protocol, section 22).
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}]
      parameters:
        - {$ref: "#/components/parameters/AppWallet"}
        - {$ref: "#/components/parameters/Digest"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/ChannelRequest"}
        required: true
      responses:
        "200":
          description: The channel is open.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/ChannelResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadRequest"}
        "403": {$ref: "#/components/responses/AppRefused"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUnavailable"}
  /kms/data:
    post:
      tags: [apps]
      operationId: data.readInChannel
      summary: Reads a value or lists keys in a channel, without a name in the URL
      description: >-
        The response has the plaintext of the `GET` that the request names.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}]
      parameters:
        - {$ref: "#/components/parameters/AppWallet"}
        - {$ref: "#/components/parameters/Digest"}
        - name: channel
          in: query
          description: The channel's ticket. It must follow `digest`.
          required: true
          schema: {type: string, pattern: "^[A-Za-z0-9_-]{1,512}$"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ChannelBody"}
            x-sealed-schema:
              type: object
              required: [route]
              properties:
                route:
                  description: The path and query of `GET /kms/data` or `GET /kms/data/{key}`.
                  type: string
                  maxLength: 16384
        required: true
      responses:
        "200":
          description: The value or the keys.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ChannelBody"}
              x-sealed-schema:
                anyOf:
                  - {$ref: "#/components/schemas/DataListResponse"}
                  - {$ref: "#/components/schemas/DataReadResponse"}
          headers:
            <<: *always
            X-KMS-Next-Nonce: {$ref: "#/components/headers/NextNonce"}
        "400": {$ref: "#/components/responses/AppBadRequest"}
        "403": {$ref: "#/components/responses/AppRefused"}
        "404":
          description: There is no value.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [not_found]}}}
          headers: *app-error
        "405":
          description: The query is not that of a channel.
          content: {application/json: {schema: {$ref: "#/components/schemas/ErrorBody"}}}
          headers: *always
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUndecided"}
    put:
      tags: [apps]
      operationId: data.put
      summary: Writes a value
      description: >-
        As many members as the write concern demands have it when it is answered; the others get it
        at the same time, or when they can be reached. Under the keys of `KMS_CREATE_ONLY_KEYS` a
        value is written once: the same one again is answered as if it had been written, another one
        with 409.


        In the envelope of the request: `DataWriteRequest`. In that of the answer:
        `DataWriteResponse`.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/DataWriteRequest"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/DataWriteResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadRequest"}
        "403": {$ref: "#/components/responses/AppRefused"}
        "409":
          description: >-
            There is another value than the request starts from, or one that is written once.
            `version` and `updated_at_ms` are those of the value that is there; neither is there
            where there is none. Nothing has changed, and no other attempt with the same `id` will
            change anything. The code is `expired` instead of `conflict` if an earlier attempt wrote
            a value with a TTL and that value is gone.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [conflict]}}}
          headers: *app-error
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503":
          description: >-
            This node does not serve now; another may. The message begins with the reason. Or
            `not_replicated`: too few members hold the write in time; it may survive, and repeating
            it is safe. Or `undecided`: too few members say what is there in time. It may still take
            effect: the same request with the same `id`, at any node, ends as if it had been sent
            once.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [not_replicated, service_unavailable, undecided]}}}
          headers:
            <<: *app-error
            Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
        "507":
          description: The app's storage is full; nothing has changed.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [storage_full]}}}
          headers: *app
    get:
      tags: [apps]
      operationId: data.get
      summary: Lists the keys of the app; or reads a value, where the query names its key
      description: >-
        The request has no body. In that of the answer: `DataListResponse` or `DataReadResponse`.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters:
        - name: key
          in: query
          description: >-
            The key of the value, percent-encoded; any key, also an empty or a long one that a
            legacy node has stored. Missing: all keys.
          schema: {type: string}
        - name: prefix
          in: query
          description: Asks for a page of the keys that start with this text.
          schema: {type: string}
        - name: after
          in: query
          description: Asks for the page after this key, usually the `next` of the previous page.
          schema: {type: string}
        - name: limit
          in: query
          description: >-
            Asks for a page of at most this many keys. A page may be shorter to fit the response
            size limit.
          schema: {type: integer, minimum: 1, maximum: 10000, default: 1000}
        - name: consistent
          in: query
          description: >-
            Without it, a majority confirms the result if the cluster can do that. True requires a
            majority that remembers every claim. False asks for the node's own copy.
          schema: {type: boolean}
        - {$ref: "#/components/parameters/AppWallet"}
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema:
                anyOf:
                  - {$ref: "#/components/schemas/DataListResponse"}
                  - {$ref: "#/components/schemas/DataReadResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadRequest"}
        "403": {$ref: "#/components/responses/AppRefused"}
        "404": {$ref: "#/components/responses/NoValue"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUndecided"}
    delete:
      tags: [apps]
      operationId: data.delete
      summary: Deletes a value
      description: >-
        In the envelope of the request: `DataDeleteRequest`. In that of the answer:
        `DataDeleteResponse`.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/DataDeleteRequest"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/DataDeleteResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadRequest"}
        "403": {$ref: "#/components/responses/AppRefused"}
        "404": {$ref: "#/components/responses/NoValue"}
        "409":
          description: >-
            There is no value of the version that the request names. `version` and `updated_at_ms`
            are those of the value that is there; neither is there where there is none. Nothing has
            changed.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [conflict]}}}
          headers: *app-error
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503":
          description: >-
            This node does not serve now; another may. The message begins with the reason. Or
            `not_replicated`: too few members hold the deletion in time; it may survive, and
            repeating it is safe. Or `undecided`: the value may be on another node; ask again.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [not_replicated, service_unavailable, undecided]}}}
          headers:
            <<: *app-error
            Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
  "/kms/data/{key}":
    get:
      tags: [apps]
      operationId: data.getByPath
      summary: Reads the value whose key is in the path
      description: >-
        The key may hold slashes.


        The request has no body. In that of the answer: `DataReadResponse`.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters:
        - name: key
          in: path
          description: >-
            The key of the value, percent-encoded; slashes may stand as they are. Keys that servers
            rewrite, such as those with a part of nothing but dots, have to be named as ?key=.
          required: true
          schema: {maxLength: 2048, minLength: 1, type: string, pattern: ".+"}
        - name: consistent
          in: query
          description: >-
            Without it, a majority confirms the result if the cluster can do that. True requires a
            majority that remembers every claim. False asks for the node's own copy.
          schema: {type: boolean}
        - {$ref: "#/components/parameters/AppWallet"}
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/DataReadResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadRequest"}
        "403": {$ref: "#/components/responses/AppRefused"}
        "404": {$ref: "#/components/responses/NoValue"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUndecided"}
  /kms/derive:
    post:
      tags: [apps]
      operationId: derive
      summary: "Derives one key of the app: the same on every node"
      description: >-
        In the envelope of the request: `DeriveRequest`. In that of the answer: `DeriveResponse`.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/DeriveRequest"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/DeriveResponse"}
          headers: *app
        "400":
          description: "The request is malformed: the message names what is wrong."
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [bad_request, reserved_path, unknown_generation, generation_required]}}}
          headers: *app-error
        "403": {$ref: "#/components/responses/AppRefusedOrDenied"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUnavailable"}
  /kms/grants/issue:
    post:
      tags: [apps]
      operationId: grants.issue
      summary: Lets a key pair act for the app, with some rights and for a time
      description: >-
        Nothing is stored. The caller completes the token with its signature (protocol, section 23).
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/GrantRequest"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/GrantResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadKeyRequest"}
        "403": {$ref: "#/components/responses/AppRefusedOrDenied"}
        "409": {$ref: "#/components/responses/AppKeyConflict"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUndecided"}
  /kms/grants/revoke:
    post:
      tags: [apps]
      operationId: grants.revoke
      summary: Ends all grants of a name
      description: >-
        It is stored and confirmed like a lock, but nothing lifts it. Later grants are not affected.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/GrantRevokeRequest"}
        required: true
      responses: *locks
  /kms/message-key:
    post:
      tags: [apps]
      operationId: messageKey
      summary: Gives the AES key and nonce of one ciphertext of format 2
      description: >-
        For holders of grants, who get neither a derived key nor an erasable key's seed.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/MessageKeyRequest"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/MessageKeyResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadKeyRequest"}
        "403": {$ref: "#/components/responses/AppRefusedOrDenied"}
        "409": {$ref: "#/components/responses/AppKeyConflict"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUndecided"}
  /kms/public-key:
    post:
      tags: [apps]
      operationId: publicKey
      summary: >-
        Gives the public half of a signing key of the app, and its address: the same on every node
      description: >-
        In the envelope of the request: `PublicKeyRequest`. In that of the answer:
        `PublicKeyResponse`.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/PublicKeyRequest"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/PublicKeyResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadKeyRequest"}
        "403": {$ref: "#/components/responses/AppRefused"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUndecided"}
  /kms/sign:
    post:
      tags: [apps]
      operationId: sign
      summary: >-
        Signs with a key of the app that nobody is ever given: the same request gives the same
        signature on every node
      description: >-
        In the envelope of the request: `SignRequest`. In that of the answer: `SignResponse`.
      security: [{x-app-signature: [], x-app-nonce: [], x-app-timestamp: []}, {devIdentity: []}]
      parameters: [{$ref: "#/components/parameters/AppWallet"}]
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Envelope"}
            x-sealed-schema: {$ref: "#/components/schemas/SignRequest"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/NodeEnvelope"}
              x-sealed-schema: {$ref: "#/components/schemas/SignResponse"}
          headers: *app
        "400": {$ref: "#/components/responses/AppBadKeyRequest"}
        "403": {$ref: "#/components/responses/AppRefusedOrDenied"}
        "413": {$ref: "#/components/responses/AppTooLarge"}
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429": {$ref: "#/components/responses/AppTooManyRequests"}
        "500": {$ref: "#/components/responses/AppInternalError"}
        "503": {$ref: "#/components/responses/AppUndecided"}
        "507":
          description: The app has 1,000 ledgers, and this key with budgets would need another.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [storage_full]}}}
          headers: *app-error
  /nodes:
    get:
      tags: [public]
      operationId: nodes
      summary: >-
        The members of the cluster: this node first, where the registry has it; then its peers in
        the order of their wallets
      security: []
      responses:
        "200":
          description: What was asked for.
          content: {application/json: {schema: {$ref: "#/components/schemas/NodesResponse"}}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /nonce:
    get:
      tags: [public]
      operationId: nonce
      summary: A fresh nonce; whether the gate is open does not matter
      security: []
      responses:
        "200":
          description: What was asked for.
          content: {application/json: {schema: {$ref: "#/components/schemas/NonceResponse"}}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /openapi.json:
    get:
      tags: [public]
      operationId: openApi.document
      summary: "This document: the interface of this node in OpenAPI 3.1"
      security: []
      responses:
        "200":
          description: An OpenAPI 3.1 document.
          content: {application/json: {schema: {type: object}}}
          headers: *page
        "304": {$ref: "#/components/responses/NotModified"}
        "400": {$ref: "#/components/responses/BadRequest"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "412": {$ref: "#/components/responses/OtherAnswer"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /prometheus:
    get:
      tags: [operators]
      operationId: prometheus.scrape
      summary: The metrics now
      description: Nothing is asked of anyone for it.
      security: [{operatorToken: []}, {}]
      responses:
        "200":
          description: The metrics, as text.
          content:
            text/plain: {schema: {type: string}}
            application/openmetrics-text: {schema: {type: string}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "403":
          description: >-
            `unauthorized`: the token is missing or wrong. `forbidden`: the address may not ask.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [forbidden, unauthorized]}}}
          headers: *always
        "404":
          description: The metrics are off.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/ErrorBody"}
                  - {properties: {code: {enum: [not_found]}}}
          headers: *always
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /status:
    get:
      tags: [public]
      operationId: status
      summary: The status now
      description: Nothing is asked of anyone for it.
      security: []
      parameters:
        - name: challenge
          in: query
          description: Asks for `process`, which tells nodes which process answers at a URL
          schema: {type: string, pattern: "^[0-9a-f]{32}$"}
      responses:
        "200":
          description: What was asked for.
          content: {application/json: {schema: {$ref: "#/components/schemas/StatusResponse"}}}
          headers: *always
        "400": {$ref: "#/components/responses/BadRequest"}
        "406": {$ref: "#/components/responses/NotAcceptable"}
        "429": {$ref: "#/components/responses/TooManyRequests"}
        "500": {$ref: "#/components/responses/InternalError"}
        "503": {$ref: "#/components/responses/Unavailable"}
  /sync:
    post:
      tags: [peers]
      operationId: sync
      summary: >-
        Answers one request of a peer: takes what changed there, or gives what is stored here, or
        the master secret
      description: >-
        In the envelope of the request: `DeltaRequest` or `SnapshotRequest` or `SnapshotPageRequest`
        or `RepairRequest` or `LookupRequest` or `ReadRequest` or
        `ClaimRequest` or `ClaimBatchRequest` or
        `ClaimPageRequest` or
        `MembershipRequest` or `RotationRequest` or `OutageRequest` or `CallersRequest` or
        `OriginRequest` or `UsageRequest` or `LockPageRequest` or
        `MasterSecretRequest`.
        In that of the answer: `DeltaResponse` or `SnapshotResponse` or
        `SnapshotPageResponse` or `RepairResponse` or `LookupResponse` or `ReadResponse` or
        `ClaimResponse` or
        `ClaimBatchResponse` or
        `ClaimPageResponse` or `MembershipResponse` or `RotationResponse` or `OutageResponse` or
        `CallersResponse` or `OriginResponse` or `UsageResponse` or `LockPageResponse` or
        `MasterSecretResponse`.
        These schemas describe whole messages. Section 7 of the protocol says how the extensions
        `packed` and `value_references` shorten them.
      security: [{x-kms-signature: [], x-kms-nonce: [], x-kms-timestamp: []}]
      parameters:
        - name: r
          in: query
          description: >-
            At least 16 fresh random bytes in hex. The node ignores the value, but `bound` covers it
            in the request and in the response.
          schema: {type: string}
        - name: x-sync-signature
          in: header
          description: >-
            Hex HMAC-SHA256 of the envelope's canonical JSON under the sync key. Needed for all
            requests but that for the master secret.
          schema: {pattern: "^(0[xX])?[0-9a-fA-F]{64}$", type: string}
        - name: x-kms-wallet
          in: header
          description: "The caller's wallet: has to be the one that signed."
          required: false
          schema: {type: string, pattern: "^(0[xX])?[0-9a-fA-F]{40}$"}
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/SyncRequestEnvelope"}
            x-sealed-schema:
              anyOf:
                - {$ref: "#/components/schemas/DeltaRequest"}
                - {$ref: "#/components/schemas/SnapshotRequest"}
                - {$ref: "#/components/schemas/SnapshotPageRequest"}
                - {$ref: "#/components/schemas/RepairRequest"}
                - {$ref: "#/components/schemas/LookupRequest"}
                - {$ref: "#/components/schemas/ReadRequest"}
                - {$ref: "#/components/schemas/ClaimRequest"}
                - {$ref: "#/components/schemas/ClaimBatchRequest"}
                - {$ref: "#/components/schemas/ClaimPageRequest"}
                - {$ref: "#/components/schemas/MembershipRequest"}
                - {$ref: "#/components/schemas/RotationRequest"}
                - {$ref: "#/components/schemas/OutageRequest"}
                - {$ref: "#/components/schemas/CallersRequest"}
                - {$ref: "#/components/schemas/OriginRequest"}
                - {$ref: "#/components/schemas/UsageRequest"}
                - {$ref: "#/components/schemas/LockPageRequest"}
                - {$ref: "#/components/schemas/MasterSecretRequest"}
        required: true
      responses:
        "200":
          description: What was asked for.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SyncResponseEnvelope"}
              x-sealed-schema:
                anyOf:
                  - {$ref: "#/components/schemas/DeltaResponse"}
                  - {$ref: "#/components/schemas/SnapshotResponse"}
                  - {$ref: "#/components/schemas/SnapshotPageResponse"}
                  - {$ref: "#/components/schemas/RepairResponse"}
                  - {$ref: "#/components/schemas/LookupResponse"}
                  - {$ref: "#/components/schemas/ReadResponse"}
                  - {$ref: "#/components/schemas/ClaimResponse"}
                  - {$ref: "#/components/schemas/ClaimBatchResponse"}
                  - {$ref: "#/components/schemas/ClaimPageResponse"}
                  - {$ref: "#/components/schemas/MembershipResponse"}
                  - {$ref: "#/components/schemas/RotationResponse"}
                  - {$ref: "#/components/schemas/OutageResponse"}
                  - {$ref: "#/components/schemas/CallersResponse"}
                  - {$ref: "#/components/schemas/OriginResponse"}
                  - {$ref: "#/components/schemas/UsageResponse"}
                  - {$ref: "#/components/schemas/LockPageResponse"}
                  - {$ref: "#/components/schemas/MasterSecretResponse"}
          headers:
            <<: *always
            X-KMS-Peer-Signature: {$ref: "#/components/headers/ResponseSignature"}
            X-KMS-Next-Nonce: {$ref: "#/components/headers/NextNonce"}
        "400":
          description: "The request is malformed: the message names what is wrong."
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [bad_request]}}}
          headers: *peer-error
        "403":
          description: >-
            `unauthorized`: the proof proves nothing, the registry does not know the wallet, or the
            envelope came before. `forbidden`: the registry does not let this caller do that.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [forbidden, unauthorized]}}}
          headers: *peer-error
        "406":
          description: The answer has another media type than the request accepts.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [not_acceptable]}}}
          headers: *always
        "413":
          description: The body, or what it holds or asks for, is over a limit.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [too_large]}}}
          headers: *peer-error
        "415": {$ref: "#/components/responses/AppNotJson"}
        "429":
          description: >-
            Too many requests from this client, or too many under way: see `Retry-After`.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [rate_limited]}}}
          headers:
            <<: *peer-error
            Retry-After: {$ref: "#/components/headers/RetryAfter"}
        "500":
          description: A fault of this node. Its log tells more under `X-Request-Id`.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [internal_error]}}}
          headers: *peer-error
        "503":
          description: >-
            This node does not serve now; another may. The message begins with the reason.
          content:
            application/json:
              schema:
                allOf:
                  - {$ref: "#/components/schemas/SealedErrorBody"}
                  - {properties: {code: {enum: [service_unavailable]}}}
          headers:
            <<: *peer-error
            Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
components:
  securitySchemes:
    x-app-signature:
      type: apiKey
      in: header
      name: x-app-signature
      description: >-
        `0x` and r, s, v in hex: the EIP-191 signature (`personal_sign`) over
        `NovaKMS:AppAuth:<nonce>:<the node's wallet>:<timestamp>`, v 0 or 1.
    x-app-nonce:
      type: apiKey
      in: header
      name: x-app-nonce
      description: A nonce of `GET /nonce` or of an earlier answer, as sent.
    x-app-timestamp:
      type: apiKey
      in: header
      name: x-app-timestamp
      description: "When it was signed: Unix seconds, in decimal."
    x-kms-signature:
      type: apiKey
      in: header
      name: x-kms-signature
      description: >-
        `0x` and r, s, v in hex: the EIP-191 signature (`personal_sign`) over
        `NovaKMS:Auth:<nonce>:<the node's wallet>:<timestamp>`, v 0 or 1.
    x-kms-nonce:
      type: apiKey
      in: header
      name: x-kms-nonce
      description: A nonce of `GET /nonce` or of an earlier answer, as sent.
    x-kms-timestamp:
      type: apiKey
      in: header
      name: x-kms-timestamp
      description: "When it was signed: Unix seconds, in decimal."
    x-wallet-signature:
      type: apiKey
      in: header
      name: x-wallet-signature
      description: >-
        The EIP-191 signature of a person's wallet over `NovaKMS:WalletAuth:<nonce>:<the node's
        wallet>:<timestamp>:<path>:<hex SHA-256 of the body>`. The body is an envelope from a fresh
        P-384 key. Its plaintext must contain `bound` with `method`, `route`, `at_ms` and `signer`,
        the wallet in lower case. `<path>` is without the query.
    x-wallet-nonce:
      type: apiKey
      in: header
      name: x-wallet-nonce
      description: A nonce from `GET /nonce` or from an earlier response.
    x-wallet-timestamp:
      type: apiKey
      in: header
      name: x-wallet-timestamp
      description: The time of signing, in Unix seconds.
    devIdentity:
      type: apiKey
      in: header
      name: x-tee-wallet
      description: >-
        The wallet alone. For development only: a node takes it where its operator has set
        `KMS_DEV_IDENTITY=true`, which an enclave refuses.
    operatorToken:
      type: http
      scheme: bearer
      description: >-
        What the operator has set as `KMS_METRICS_TOKEN`. Where nothing is set, the caller's address
        has to be one of `KMS_METRICS_ALLOW`.
  parameters:
    AppInPath:
      name: app
      in: path
      required: true
      description: The app's id in the registry, in decimal.
      schema: {type: string}
    AppWallet:
      name: x-app-wallet
      in: header
      description: "The caller's wallet: has to be the one that signed."
      required: false
      schema: {type: string, pattern: "^(0[xX])?[0-9a-fA-F]{40}$"}
    Digest:
      name: digest
      in: query
      description: The SHA-256 of the request's body. It must be the first parameter.
      required: true
      schema: {type: string, pattern: "^[0-9a-f]{64}$"}
  headers:
    ContentSecurityPolicy:
      description: What a browser is to do.
      required: true
      schema: {type: string}
    CrossOriginOpenerPolicy:
      description: What a browser is to do.
      required: true
      schema: {type: string}
    CrossOriginResourcePolicy:
      description: What a browser is to do.
      required: true
      schema: {type: string}
    ETag:
      description: Changes when the answer does.
      required: true
      schema: {type: string, pattern: '^"[0-9a-f]+"$'}
    Location:
      description: Where it is.
      required: true
      schema: {type: string}
    NextNonce:
      description: A nonce for the same caller's next request, in place of `GET /nonce`.
      required: true
      schema: {type: string, pattern: "^[A-Za-z0-9+/]{22}==$"}
    NextNonceIfKnown:
      description: >-
        A nonce for the same caller's next request, in place of `GET /nonce`. Missing where the
        request was refused before the registry knew the caller.
      required: false
      schema: {type: string, pattern: "^[A-Za-z0-9+/]{22}==$"}
    NoCache:
      description: The same in every answer.
      required: true
      schema: {type: string, const: no-cache}
    NoSniff:
      description: The same in every answer.
      required: true
      schema: {type: string, const: nosniff}
    NoStore:
      description: The same in every answer.
      required: true
      schema: {type: string, const: no-store}
    PermissionsPolicy:
      description: What a browser is to do.
      required: true
      schema: {type: string}
    ReferrerPolicy:
      description: What a browser is to do.
      required: true
      schema: {type: string}
    RequestId:
      description: >-
        Names the request in the node's log: 16 hex digits, or what a trusted proxy sent.
      required: true
      schema: {type: string, pattern: "^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$"}
    ResponseSignature:
      description: >-
        The node's EIP-191 signature over `NovaKMS:Response:<signature of the request, as sent>:<the
        node's wallet>`: proves who answers, and to what.
      required: true
      schema: {type: string, pattern: "^0x[0-9a-f]{130}$"}
    ResponseSignatureIfKnown:
      description: >-
        The node's EIP-191 signature over `NovaKMS:Response:<signature of the request, as sent>:<the
        node's wallet>`: proves who answers, and to what. Missing where the request was refused
        before the registry knew the caller.
      required: false
      schema: {type: string, pattern: "^0x[0-9a-f]{130}$"}
    RetryAfter:
      description: After how many seconds to try again.
      required: true
      schema: {type: integer, minimum: 1}
    RetryAfterIfKnown:
      description: After how many seconds to try again.
      required: false
      schema: {type: integer, minimum: 1}
  responses:
    AppBadKeyRequest:
      description: The request is malformed, or names a generation that this node does not have.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [bad_request, unknown_generation, generation_required]}}}
      headers: *app-error
    AppBadRequest:
      description: "The request is malformed: the message names what is wrong."
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [bad_request]}}}
      headers: *app-error
    AppInternalError:
      description: A fault of this node. Its log tells more under `X-Request-Id`.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [internal_error]}}}
      headers: *app-error
    AppNotJson:
      description: The body is declared as something other than JSON.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [unsupported_media_type]}}}
      headers: *always
    AppRefused:
      description: >-
        `unauthorized`: the proof proves nothing, the registry does not know the wallet, or the
        envelope came before. `forbidden`: the registry does not let this caller do that.
        `channel_expired`: open a new channel; nothing was executed.
        `app_id_reassigned`: another app had this id before, and no operator has consented.
        `grant_invalid`, `grant_ended`: the caller's grant is not valid. `not_granted`: it lacks a
        right, which the message in `sealed` names.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [app_id_reassigned, channel_expired, forbidden, grant_ended, grant_invalid, not_granted, unauthorized]}}}
      headers: *app-error
    AppRefusedOrDenied:
      description: >-
        The codes of the other routes of apps, and these.
        `policy_denied`: the key's
        policy forbids the request; the message names the closest rule and the field that failed.
        Rules are numbered as the request sent them. Only the message in `sealed` adds the value and
        the limit.
        `attestation_required`: the policy has `callers.attested`, and the caller has sent no valid
        `attestation` within the last hour.
        `budget_exceeded`: a budget of the policy lacks room, and none was charged.
        `key_disabled`, `generation_retired`: a lock covers the key; the message says whose.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [app_id_reassigned, budget_exceeded, channel_expired, forbidden, generation_retired, grant_ended, grant_invalid, not_granted, key_disabled, policy_denied, attestation_required, post_quantum_required, unauthorized]}}}
      headers: *app-error
    AppTooLarge:
      description: The body, or what it holds or asks for, is over a limit.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [too_large]}}}
      headers: *app-error
    AppTooManyRequests:
      description: "Too many requests from this client, or too many under way: see `Retry-After`."
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [rate_limited]}}}
      headers:
        <<: *app-error
        Retry-After: {$ref: "#/components/headers/RetryAfter"}
    AppUnavailable:
      description: This node does not serve now; another may. The message begins with the reason.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [service_unavailable]}}}
      headers:
        <<: *app-error
        Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
    AppUndecided:
      description: >-
        This node does not serve now; another may. The message begins with the reason. Or
        `undecided`: it can't say whether there is a value, what a budget has left, or whether a
        deadline is within `max_seconds_ahead` of a newer block; ask again.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [service_unavailable, undecided]}}}
      headers:
        <<: *app-error
        Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
    AppKeyConflict:
      description: >-
        `upgrade_pending`: a member could not follow a revocation. `key_missing`, `key_erased` and
        `conflict`: the erasable key does not exist, was erased, or was overwritten.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [conflict, key_erased, key_missing, upgrade_pending]}}}
      headers: *app-error
    PersonError:
      description: >-
        The codes are those of the same request of an app. 403 means that the signature is invalid,
        the envelope names another request or signer, or the signer has no permission. 503
        `undecided` can mean that the app's admins are unknown. An error is sealed only if the
        signer has permission.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/SealedErrorBody"}
      headers:
        <<: *app-error
        Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
        X-KMS-Not-Admin-Signature:
          description: >-
            Present if the signer is not an admin of the app. It is the node wallet's EIP-191
            signature of `NovaKMS:NotAdmin:<x-wallet-signature as sent>:<signer>:<the node's wallet>`.
          schema: {type: string}
    BadRequest:
      description: "The request is malformed: the message names what is wrong."
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [bad_request]}}}
      headers: *always
    ConsoleOff:
      description: The console is off.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [not_found]}}}
      headers: *always
    InternalError:
      description: A fault of this node. Its log tells more under `X-Request-Id`.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [internal_error]}}}
      headers: *always
    NoValue:
      description: "There is no value under this key: never written, deleted, or expired."
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/SealedErrorBody"}
              - {properties: {code: {enum: [not_found]}}}
      headers: *app
    NotAcceptable:
      description: The answer has another media type than the request accepts.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [not_acceptable]}}}
      headers: *always
    NotJson:
      description: The body is declared as something other than JSON.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [unsupported_media_type]}}}
      headers: *always
    NotModified:
      description: The answer is the one that the caller has.
      headers: *page
    OtherAnswer:
      description: If-Match names another answer than there is now.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [precondition_failed]}}}
      headers: *always
    PageNotModified:
      description: The answer is the one that the caller has.
      headers:
        <<: *page
        Cross-Origin-Resource-Policy: {$ref: "#/components/headers/CrossOriginResourcePolicy"}
        Cross-Origin-Opener-Policy: {$ref: "#/components/headers/CrossOriginOpenerPolicy"}
        Permissions-Policy: {$ref: "#/components/headers/PermissionsPolicy"}
        Content-Security-Policy: {$ref: "#/components/headers/ContentSecurityPolicy"}
        Referrer-Policy: {$ref: "#/components/headers/ReferrerPolicy"}
    TooLarge:
      description: The body, or what it holds or asks for, is over a limit.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [too_large]}}}
      headers: *always
    TooManyRequests:
      description: "Too many requests from this client, or too many under way: see `Retry-After`."
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [rate_limited]}}}
      headers:
        <<: *always
        Retry-After: {$ref: "#/components/headers/RetryAfter"}
    Unavailable:
      description: This node does not serve now; another may. The message begins with the reason.
      content:
        application/json:
          schema:
            allOf:
              - {$ref: "#/components/schemas/ErrorBody"}
              - {properties: {code: {enum: [service_unavailable]}}}
      headers:
        <<: *always
        Retry-After: {$ref: "#/components/headers/RetryAfterIfKnown"}
  schemas:
    Amount:
      description: An amount of a budget, in decimal.
      type: string
      pattern: "^(0|[1-9][0-9]*)$"
    AppIdKey:
      description: The decimal number of an app.
      type: string
      pattern: "^(0|[1-9][0-9]{0,77})$"
    AttestationRequest:
      description: What the proof has to be bound to.
      type: object
      required: [nonce]
      properties:
        nonce:
          description: "16 to 64 random bytes in Base64, which the document repeats"
          type: string
          format: binary
          pattern: "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$"
    CallerAttestation:
      description: >-
        Proves the caller's image, for keys whose policy has `callers.attested`. The node remembers
        it for an hour.
      type: [object, "null"]
      required: [document, signature]
      properties:
        document:
          description: The Nitro document of the caller's wallet and teePubkey, in Base64
          type: string
        signature:
          description: >-
            The wallet's EIP-191 signature of `NovaKMS:EnclaveKey:` and the hex SHA-256 of the
            registered teePubkey as a DER SubjectPublicKeyInfo
          type: string
    BatchRequest:
      description: Operations to execute. A key that is written or deleted may occur only once.
      type: object
      required: [operations]
      properties:
        operations:
          description: >-
            Each entry has `op` and the fields of the single request: `DeriveRequest`,
            `DataWriteRequest`, `DataDeleteRequest`, `PublicKeyRequest`, `SignRequest` or
            `MessageKeyRequest`. `get`
            takes `key`, and `consistent: true` or, for the node's own copy, `local: true`
          type: array
          minItems: 1
          maxItems: 100
          items:
            type: object
            required: [op]
            properties:
              op:
                description: The kind of operation
                type: string
                enum: [derive, get, put, delete, public_key, sign, message_key]
        attestation:
          $ref: "#/components/schemas/CallerAttestation"
          description: The proof of the image that the caller runs
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    BatchResponse:
      description: The results of a batch.
      type: object
      required: [app_id, results, bound]
      properties:
        app_id: {description: The calling app, type: integer, minimum: 0}
        results:
          description: >-
            One result for each operation, in the same order. With status 200 it has the fields of
            the single response, otherwise those of `ErrorBody`. A `get` whose value does not fit
            the response size limit has status 413, and can be sent again
          type: array
          items:
            type: object
            required: [status]
            properties:
              status: {description: The HTTP status of the single request, type: integer}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    BoundAnswer:
      description: What a sealed answer answers.
      type: object
      required: [method, route, status, request, at_ms]
      properties:
        grant: {description: "For a holder, the hex SHA-256 of its token.", type: string}
        method: {description: The HTTP method of the request., type: string}
        route:
          description: Path and query of the request, as the node received them.
          type: string
        status: {description: The HTTP status of the answer., type: integer, minimum: 0}
        request:
          description: Hex SHA-256 of the header with the caller's signature.
          type: string
          pattern: "^[0-9a-f]{64}$"
        at_ms:
          description: When it was answered, in Unix milliseconds.
          type: integer
          minimum: 0
    BoundRequest:
      description: What a sealed request is for. Every member that is there has to fit.
      type: object
      properties:
        method: {description: The HTTP method of the request., type: string}
        route:
          description: Path and query of the request, as the node received them.
          type: string
        query:
          description: >-
            The query of the request without the question mark, as the node received it. Peers send
            it in place of the route.
          type: string
        request:
          description: Hex SHA-256 of the header with the caller's signature.
          type: string
          pattern: "^[0-9a-f]{64}$"
        at_ms:
          description: >-
            When it was sealed, in Unix milliseconds: within POP_TIMEOUT_SECONDS of the node's
            clock.
          type: integer
          minimum: 0
        protocol_number: {description: A peer's protocol number., type: integer, minimum: 2}
    BudgetUsage:
      description: The state of one budget of a key.
      type: object
      required: [max, used, remaining]
      properties:
        max: {$ref: "#/components/schemas/Amount", description: The limit for one window}
        used: {$ref: "#/components/schemas/Amount", description: The charges that still count}
        remaining: {$ref: "#/components/schemas/Amount", description: What can be charged now}

    ChannelBody:
      description: A request or response in a channel (protocol, section 22).
      type: object
      required: [in_channel]
      properties:
        in_channel:
          description: "Base64 of 16 bytes of salt, the ciphertext and its tag."
          type: string
    ChannelRequest:
      description: Opens a channel.
      type: object
      required: [kem_public_key, secret, bound]
      properties:
        kem_public_key: {description: A fresh ML-KEM-1024 public key in Base64., type: string}
        secret: {description: 32 random bytes in Base64., type: string}
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: >-
            Must have `method`, the path alone as `route`, `at_ms`, and the caller's wallet as
            `signer`.
    ChannelResponse:
      description: The node's half of a new channel.
      type: object
      required: [kem_ciphertext, ticket, channels, expires_in_seconds, bound]
      properties:
        kem_ciphertext: {description: The ML-KEM-1024 ciphertext in Base64., type: string}
        ticket: {description: The value of the parameter `channel`., type: string}
        channels: {description: The id that `GET /nonce` shows while the channel works., type: string}
        expires_in_seconds: {description: When the channel ends., type: integer, maximum: 3600}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    ClaimBatchRequest:
      description: >-
        Several claims and proposals in one message, each with the effect of a request of its own.
        It goes only to nodes that list `claim_batch`.
      type: object
      required: [type, life, lives, claims]
      properties:
        type: {description: "`claim_batch`", type: string, const: claim_batch}
        life: {description: The sender's incarnation, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that it knows of
          $ref: "#/components/schemas/CountersByWallet"
        claims:
          description: >-
            The fields of each `ClaimRequest`, apart from those that this message states for all
          type: array
          minItems: 1
          maxItems: 256
          items: {type: object, additionalProperties: true}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    ClaimBatchResponse:
      description: >-
        The results of the first entries of a `claim_batch`, in their order. The sender repeats the
        other entries.
      type: object
      required: [status, life, lives, results]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        life: {description: The incarnation of this node, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that it knows of
          $ref: "#/components/schemas/CountersByWallet"
        results:
          description: >-
            The fields of each `ClaimResponse`, apart from those that this message states for all.
            An empty object stands for an entry that failed
          type: array
          minItems: 1
          items: {type: object, additionalProperties: true}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    ClaimPageRequest:
      description: >-
        Asks for a page of what a node keeps for claims.
      type: object
      required: [type, life, lives]
      properties:
        type: {description: "`claim_page`", type: string, const: claim_page}
        life: {description: The sender's incarnation, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that it knows of
          $ref: "#/components/schemas/CountersByWallet"
        after:
          description: The last key of the page before; missing at first
          type: object
          required: [app_id, key]
          properties:
            app_id:
              description: The number of the app in decimal
              type: string
              pattern: "^(0|[1-9][0-9]{0,77})$"
            key: {description: "The key, any text", type: string}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    ClaimPageResponse:
      description: What a node keeps for claims.
      type: object
      required: [status, life, lives, vouches, more]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        life: {description: The incarnation of this node, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that it knows of
          $ref: "#/components/schemas/CountersByWallet"
        vouches: {description: Whether it forgot no claim, type: boolean}
        claims:
          description: In the order of their keys
          type: array
          items: {$ref: "#/components/schemas/KeyClaim"}
        memory_since_ms:
          description: Since when the members have kept their claims without a break
          type: integer
          format: int64
        more: {description: Whether there are further ones, type: boolean}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    ClaimRequest:
      description: >-
        Asks what a node has under a key, and for its promise to take nothing earlier (`claim`); or
        to accept a proposal (`accept`).
      type: object
      required: [type, life, lives, app_id, key]
      properties:
        type:
          description: >-
            `claim` or `accept`. The types with `ledger_` are for the ledger of a budget, which is
            the record `APP/ADDRESS` of app 0, and go only to nodes that list `budgets`
          type: string
          enum: [claim, accept, ledger_claim, ledger_accept]
        life: {description: The sender's incarnation, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that it knows of
          $ref: "#/components/schemas/CountersByWallet"
        app_id:
          description: The number of the app in decimal
          type: string
          pattern: "^(0|[1-9][0-9]{0,77})$"
        key: {description: "The key, any text", type: string}
        promise:
          description: The ballot to promise
          type: string
          pattern: "^[0-9]{1,19}-[0-9a-f]{16}$"
        write: {description: The write that the claim is for, $ref: "#/components/schemas/WriteName"}
        ballot:
          description: "The number of the proposal: a time and a number that is used once"
          type: string
          pattern: "^[0-9]{1,19}-[0-9a-f]{16}$"
        record:
          description: What is proposed; missing where there is nothing but what the stores have
          $ref: "#/components/schemas/StoredRecord"
        since:
          description: No write that took effect after this time is missing in `writes`
          type: integer
          format: int64
          minimum: 0
        writes:
          description: >-
            When each of the latest writes took effect, and what version it made, by its id
          type: object
          additionalProperties: {type: array, items: {}}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    ClaimResponse:
      description: Whether a node did what a `claim` or an `accept` asks for, and what it has.
      type: object
      required: [status, life, lives, verdict, latest_ms]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        life: {description: The incarnation of this node, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that it knows of
          $ref: "#/components/schemas/CountersByWallet"
        verdict:
          description: >-
            Whether it did; else it promised something later, its clock is behind, or it keeps
            claims of too many keys
          type: string
          enum: [DONE, LATER, AHEAD, FULL]
        latest_ms:
          description: The latest time that it promised before, or has, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
        record: {description: What it has, $ref: "#/components/schemas/StoredRecord"}
        trace:
          $ref: "#/components/schemas/WriteTrace"
          description: What the node knows of earlier attempts of the write
        accepted:
          $ref: "#/components/schemas/ProposalData"
          description: The latest proposal that it accepted
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    ClaimedKey:
      description: A key under which nothing earlier counts.
      type: object
      required: [app_id, key, promised_ms]
      properties:
        app_id:
          description: The number of the app in decimal
          type: string
          pattern: "^(0|[1-9][0-9]{0,77})$"
        key: {description: "The key, any text", type: string}
        promised_ms:
          description: Until which time none counts, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
    ClusterIdentity:
      description: A cluster and its secret.
      type: object
      required: [chain_id, kms_app_id, nova_app_registry, kms_registry, master_secret_hash]
      properties:
        chain_id: {description: Id of the chain, type: integer}
        kms_app_id: {description: The app whose instances are the nodes, type: integer}
        nova_app_registry:
          description: The contract that says who they are
          type: string
          pattern: "^0x[0-9a-f]{40}$"
        kms_registry:
          description: The contract that has the hash
          type: string
          pattern: "^0x[0-9a-f]{40}$"
        master_secret_hash:
          description: The keccak256 of the secret, in hex
          type: string
          pattern: "^[0-9a-f]{64}$"
    ClusterKeyResponse:
      description: A node's endorsement of the key that signs key proofs.
      type: object
      required:
        [chain_id, kms_registry, master_secret_hash, signer, latest_generation, node, signature]
      properties:
        chain_id: {description: The registries' chain, type: integer, minimum: 1}
        kms_registry: {description: KMSRegistry, type: string, pattern: "^0x[0-9a-f]{40}$"}
        master_secret_hash:
          description: The hash of the master secret from which the cluster key is derived
          type: string
          pattern: "^0x[0-9a-f]{64}$"
        signer: {description: The cluster key, type: string, pattern: "^0x[0-9a-f]{40}$"}
        latest_generation: {$ref: "#/components/schemas/Generation", description: The newest one}
        node: {description: This node's wallet, type: string, pattern: "^0x[0-9a-f]{40}$"}
        signature:
          description: >-
            The endorsement: the wallet's EIP-191 signature of
            `NovaKMS:ClusterKey:<chain_id>:<kms_registry>:<master_secret_hash>:<signer>:<latest_generation>`,
            with each field as this response writes it
          type: string
          pattern: "^0x[0-9a-f]{130}$"
        certificates:
          description: >-
            For each generation from 0 on, its cluster key's EIP-191 signature of
            `NovaKMS:NodeKey:<node>:<hex SHA-256 of the node's teePubkey>`. The hash is that of the
            DER SubjectPublicKeyInfo, in lower case and without `0x`.
          type: array
          minItems: 1
          maxItems: 64
          items: {type: string, pattern: "^0x[0-9a-f]{130}$"}
    ConsoleMember:
      description: One node as the console shows it. What a peer says of itself is not signed.
      type: object
      required:
        - wallet
        - url
        - self
        - state
        - reason
        - secret
        - version
        - block
        - sees
        - vouches
        - attestation
        - probe
        - push
        - verdict
      properties:
        wallet: {description: Its wallet, type: string, pattern: "^0x[0-9a-f]{40}$"}
        url: {description: "Where it listens, as the registry has it", type: [string, "null"]}
        self: {description: Whether it is the node that tells, type: boolean}
        state:
          description: The word for what `probe` found.
          type: string
          pattern: "^(open|closed|faulty|unreachable|unusable|unknown)$"
        reason: {description: "Why its gate is closed, as it says", type: [string, "null"]}
        secret: {description: "The state of its master secret, as it says", type: [string, "null"]}
        version: {description: "Version of its build, as it says", type: [string, "null"]}
        block:
          description: The height at which it last read the chain, as it says
          type: [integer, "null"]
          format: int64
        sees:
          description: >-
            The members whose status it got lately, by their place in the list; null where it does
            not say
          type: [array, "null"]
          items: {type: integer, format: int32}
        vouches: {description: "Whether it has caught up, as it says", type: [boolean, "null"]}
        attestation:
          description: >-
            What it proved of its program when the master secret last went from or to it, else what
            it says of it, in words; null where neither is known
          type: [string, "null"]
        probe:
          description: How it was asked last; null of the node itself
          anyOf: [{$ref: "#/components/schemas/ConsoleMember.ProbeView"}, {type: "null"}]
        push:
          description: How far the pushes to it have come; null of the node itself
          anyOf: [{$ref: "#/components/schemas/ConsoleMember.PushView"}, {type: "null"}]
        verdict:
          description: What apps get from it, as it says; null if it is silent or older than 2.0.0
          anyOf: [{$ref: "#/components/schemas/Verdict"}, {type: "null"}]
    ConsoleMember.ProbeView:
      description: How a peer's status was last asked for.
      type: object
      required: [checked_at, took_ms, round_trip_ms, http_code, fault]
      properties:
        checked_at: {description: When, type: string, format: date-time}
        took_ms: {description: How long that took, type: integer, format: int64, minimum: 0}
        round_trip_ms:
          description: The round-trip time, as in `/status`; null if the peer gave no status
          type: [integer, "null"]
          format: int64
          minimum: 0
        http_code: {description: The status of its answer, type: [integer, "null"], format: int32}
        fault:
          description: >-
            What was wrong: `unreachable`, `timed_out`, `refused`, ` untrusted`, `too_large` or
            `garbled`
          anyOf:
            - {type: string, enum: [unreachable, timed_out, refused, untrusted, too_large, garbled]}
            - {type: "null"}
        fault_detail: {description: The same in words, type: [string, "null"]}
    ConsoleMember.PushView:
      description: How far pushes have come.
      type: object
      required: [lag, under_way, last_success, failure, failure_detail, back_off_until, rejected]
      properties:
        lag:
          description: Changes that are due to the peer and that it has not acknowledged, at most
          type: integer
          format: int64
          minimum: 0
        overdue: {description: Whether pushes of those fail or take too long, type: boolean}
        under_way: {description: Whether a batch is on its way, type: boolean}
        last_success:
          description: When it last acknowledged one
          type: [string, "null"]
          format: date-time
        failure: {description: "Why the last attempt failed, as a word", type: [string, "null"]}
        failure_detail: {description: The same in words, type: [string, "null"]}
        back_off_until:
          description: When it is tried again
          type: [string, "null"]
          format: date-time
        rejected: {description: Records that it refused, type: integer, format: int64, minimum: 0}
    ConsoleResponse:
      description: >-
        `GET /console/state`: all that the console shows, in one answer. It is the page's own and
        changes with it; programs use `/status` and `/nodes`. What is not known is null. Times are
        ISO 8601 in UTC, by this node's clock.
      type: object
      required:
        - now
        - node
        - gate
        - master_secret
        - ticks
        - chain
        - data_store
        - journal
        - replication
        - signatures
        - secrets
        - batches
        - cluster
        - vitals
      properties:
        now: {description: When this was said, type: string, format: date-time}
        verdict: {$ref: "#/components/schemas/Verdict", description: What apps get here}
        findings:
          description: What needs attention at this node and in its cluster, critical findings first
          type: array
          items: {$ref: "#/components/schemas/Finding"}
        problems:
          description: "`url_problem` and `data_problem` of `/status`, if there are any"
          type: array
          items: {type: string}
        vitals:
          $ref: "#/components/schemas/ConsoleResponse.VitalsView"
          description: What an operator asks first
          type: object
        node:
          $ref: "#/components/schemas/ConsoleResponse.NodeView"
          description: This node
          type: object
        gate:
          $ref: "#/components/schemas/ConsoleResponse.GateView"
          description: Whether it serves
          type: object
        master_secret:
          $ref: "#/components/schemas/StatusResponse.SecretView"
          description: Where its master secret came from
          type: object
        ticks:
          $ref: "#/components/schemas/ConsoleResponse.TicksView"
          description: What the heartbeat did
          type: object
        chain:
          $ref: "#/components/schemas/StatusResponse.ChainView"
          description: The chain as last read
          type: object
        data_store:
          $ref: "#/components/schemas/ConsoleResponse.StoreView"
          description: What is stored
          type: object
        journal:
          $ref: "#/components/schemas/ConsoleResponse.JournalView"
          description: What is on the disk
          type: object
        replication:
          $ref: "#/components/schemas/ConsoleResponse.ReplicationView"
          description: How apps depend on the other nodes
          type: object
        signatures:
          $ref: "#/components/schemas/ConsoleResponse.SignaturesView"
          description: What was signed for apps since the start
          type: object
        secrets:
          description: What apps' admins have done with secrets at this node since it started
          type: object
          required: [set, deleted]
          properties:
            set: {description: Secrets stored, type: integer, format: int64, minimum: 0}
            deleted: {description: Secrets deleted, type: integer, format: int64, minimum: 0}
        batches:
          $ref: "#/components/schemas/ConsoleResponse.BatchesView"
          description: Batches and paged lists since the start
          type: object
        cluster:
          $ref: "#/components/schemas/ConsoleResponse.ConsoleCluster"
          description: All nodes, as this one sees them
          type: object
    ConsoleResponse.BatchesView:
      description: Counts of batches and paged lists.
      type: object
      required: [requests, operations, list_pages]
      properties:
        requests: {description: Executed batches, type: integer, format: int64, minimum: 0}
        operations: {description: Their operations, type: integer, format: int64, minimum: 0}
        list_pages: {description: Pages of key lists, type: integer, format: int64, minimum: 0}
    ConsoleResponse.ConsoleCluster:
      description: All nodes.
      type: object
      required:
        - kms_app_id
        - registry_address
        - kms_registry_address
        - push_interval_ms
        - total
        - members
        - total_rejected
        - rejected
        - total_unusable
        - unusable
      properties:
        kms_app_id: {description: The app whose instances they are, type: integer, minimum: 0}
        registry_address:
          description: "`NovaAppRegistry`"
          type: string
          pattern: "^0x[0-9a-f]{40}$"
        kms_registry_address:
          description: "`KMSRegistry`"
          type: string
          pattern: "^0x[0-9a-f]{40}$"
        push_interval_ms: {description: How often changes are pushed, type: integer, format: int64}
        total: {description: "How many members there are", type: integer, format: int32}
        members:
          description: >-
            This node first, then its peers by wallet; where they are too many, those in trouble
            before the others
          type: array
          items: {$ref: "#/components/schemas/ConsoleMember"}
        total_rejected:
          description: Listed instances that are no members
          type: integer
          format: int32
        rejected:
          description: The first of them
          type: array
          items: {$ref: "#/components/schemas/ConsoleResponse.RejectedView"}
        total_unusable:
          description: Members that nothing can be sent to, by their record
          type: integer
          format: int32
        unusable:
          description: The first of them
          type: array
          items: {$ref: "#/components/schemas/ConsoleResponse.RejectedView"}
    ConsoleResponse.GateView:
      description: The gate.
      type: object
      required: [open, reason, detail, since, lease_left_ms, lease_ms]
      properties:
        open: {description: Whether it is, type: boolean}
        reason:
          description: Why it is closed; or, while it is open, why the lease could not be renewed
          anyOf: [{$ref: "#/components/schemas/Reason"}, {type: "null"}]
        detail: {description: What exactly was seen then, type: [string, "null"]}
        since:
          description: Since when it is open, or closed for this reason
          type: string
          format: date-time
        lease_left_ms:
          description: When an open gate closes unless a tick renews it
          type: [integer, "null"]
          format: int64
          minimum: 0
        grace_left_ms:
          description: >-
            The rest of the grace period, in which the node serves keys and stored values without
            the chain; null at other times
          type: [integer, "null"]
          format: int64
          minimum: 0
        lease_ms:
          description: How long a fresh lease lasts
          type: integer
          format: int64
          minimum: 0
    ConsoleResponse.JournalView:
      description: The journal.
      type: object
      required: [state, problem, bytes, queued_records, last_sync]
      properties:
        state:
          description: "`off`, `not_open`, `open`, `full`, `no_segment` or `failed`"
          type: string
        rewrite:
          description: Whether the journal has been rewritten after the last rotation; null without one
          type: [string, "null"]
          enum: [complete, rewriting, unread, unknown, null]
        problem: {description: What is wrong and what to do, type: [string, "null"]}
        bytes:
          description: Bytes of its files; not while it is not open
          type: [integer, "null"]
          format: int64
        queued_records:
          description: Records that wait to be on the disk
          type: [integer, "null"]
          format: int64
        last_sync:
          description: When records last came to the disk
          type: [string, "null"]
          format: date-time
    ConsoleResponse.NodeView:
      description: This node.
      type: object
      required: [tee_wallet, url, version, boot_epoch, is_operator, in_enclave, attestation]
      properties:
        tee_wallet: {description: Its wallet, type: [string, "null"], pattern: "^0x[0-9a-f]{40}$"}
        url: {description: Where it listens, type: [string, "null"]}
        version: {description: Version of this build, type: string}
        boot_epoch: {description: Changes with each start, type: string, format: uuid}
        is_operator: {description: Whether the registry vouches for it, type: boolean}
        in_enclave: {description: Whether it is meant to run in a TEE, type: boolean}
        attestation:
          $ref: "#/components/schemas/StatusResponse.AttestationView"
          description: What it runs, and which other images may have the master secret
          type: object
    ConsoleResponse.VitalsView:
      description: >-
        What an operator asks first. In an enclave, `requests` and `backup` are null unless the
        caller may read the metrics.
      type: object
      required: [development, requests, backup, certificate, balance_wei]
      properties:
        development: {description: Whether this is a development node, type: boolean}
        requests:
          description: The latest requests of all apps
          type: [object, "null"]
          required: [window_ms, answered, refused, failed]
          properties:
            window_ms: {description: The time that is covered, type: integer, format: int64}
            answered: {description: All requests, type: integer, format: int64, minimum: 0}
            refused: {description: Status 4xx except 404, type: integer, format: int64, minimum: 0}
            failed: {description: Status 5xx, type: integer, format: int64, minimum: 0}
        backup:
          description: The newest backup that this node has made or that a member reports
          type: [object, "null"]
          required: [completed_at]
          properties:
            completed_at: {description: When it ended, type: [string, "null"], format: date-time}
            member: {description: The wallet of the peer that made it, type: [string, "null"]}
        certificate:
          description: The TLS certificate of the node's server
          type: object
          required: [expires_at, problem, reload_failed]
          properties:
            expires_at: {description: When it expires, type: [string, "null"], format: date-time}
            problem: {description: Why clients reject it, type: [string, "null"]}
            reload_failed: {description: Whether a new key store was refused, type: boolean}
        balance_wei:
          description: The balance of the node's wallet
          type: [string, "null"]
          pattern: "^[0-9]+$"
    ConsoleResponse.PastTick:
      description: A tick in short.
      type: object
      required: [number, started_at, duration_ms, step, outcome, detail]
      properties:
        number:
          description: Counts from 1 with each start
          type: integer
          format: int64
          minimum: 1
        started_at: {description: When it started, type: string, format: date-time}
        duration_ms: {description: How long it took, type: integer, format: int64, minimum: 0}
        step:
          description: The last step that it began
          anyOf:
            - {type: string, enum: [discover, verify_self, check_secret, open_gate, push]}
            - {type: "null"}
        outcome:
          description: "Outcome of that step: `ok`, `stopped` or `failed`"
          anyOf: [{type: string, enum: [ok, stopped, failed]}, {type: "null"}]
        detail: {description: "What was seen, where it was not `ok`", type: [string, "null"]}
    ConsoleResponse.RejectedView:
      description: An instance whose record has to be looked at.
      type: object
      required: [wallet, why]
      properties:
        wallet: {description: Its wallet, type: string, pattern: "^0x[0-9a-f]{40}$"}
        why: {description: In words, type: string}
    ConsoleResponse.ReplicationView:
      description: How apps depend on the other nodes.
      type: object
      required:
        - awaited
        - total_awaited
        - waiting_writes
        - not_replicated_writes
        - waiting_reads
        - undecided_reads
        - differing_peers
        - uncompared_peers
        - repaired_records
        - conflicts
        - undecided_claims
        - claimed_keys
        - unprotected_by
        - majority
        - unreachable_members
        - membership
      properties:
        majority: {$ref: "#/components/schemas/MajorityView", description: Whether a majority is reachable}
        unreachable_members:
          description: >-
            The registered members that do not respond to this node. Start them, or remove their
            records from the registry
          type: array
          items: {$ref: "#/components/schemas/UnreachableMember"}
        membership: {$ref: "#/components/schemas/MembershipView", description: The current membership}
        awaited:
          description: The first wallets that this node waits for before it has caught up
          type: array
          items: {type: string}
        total_awaited: {description: How many those are, type: integer, format: int32, minimum: 0}
        waiting_writes:
          description: Writes that wait until enough nodes hold them
          type: integer
          format: int32
          minimum: 0
        not_replicated_writes:
          description: Writes that too few held in time, since the start
          type: integer
          format: int64
          minimum: 0
        waiting_reads:
          description: Reads of what is not here that wait for other nodes
          type: integer
          format: int32
          minimum: 0
        undecided_reads:
          description: Such reads that stayed undecided, since the start
          type: integer
          format: int64
          minimum: 0
        differing_peers:
          description: Nodes that held something else when last compared
          type: integer
          format: int64
          minimum: 0
        uncompared_peers:
          description: Nodes that the last comparison failed with
          type: integer
          format: int64
          minimum: 0
        repaired_records:
          description: Records that came by comparing, since the start
          type: integer
          format: int64
          minimum: 0
        conflicts:
          description: Writes whose condition did not hold, since the start
          type: integer
          format: int64
          minimum: 0
        undecided_claims:
          description: Conditional writes and strong reads that stayed undecided, since the start
          type: integer
          format: int64
          minimum: 0
        claimed_keys:
          description: How many keys this node keeps promises for
          type: integer
          format: int32
          minimum: 0
        unprotected_by:
          description: >-
            The first wallets of nodes that know no conditional writes: beside them keys that are
            written once are not protected
          type: array
          items: {type: string}
    ConsoleResponse.SignaturesView:
      description: "How much was signed with keys of apps: never what, nor for whom."
      type: object
      required: [messages, digests, typed_data, transactions, authorizations]
      properties:
        messages: {description: Texts and bytes, type: integer, format: int64, minimum: 0}
        digests:
          description: Hashes that the app made itself
          type: integer
          format: int64
          minimum: 0
        typed_data: {description: Typed data of EIP-712, type: integer, format: int64, minimum: 0}
        transactions: {description: Transactions, type: integer, format: int64, minimum: 0}
        authorizations: {description: Of EIP-7702, type: integer, format: int64, minimum: 0}
    ConsoleResponse.StoreView:
      description: What is stored.
      type: object
      required:
        - namespaces
        - keys
        - tombstones
        - bytes
        - max_bytes
        - max_app_bytes
        - set_aside_secrets
        - set_aside_bytes
        - changes
      properties:
        namespaces: {description: Apps that have anything here, type: integer, format: int64}
        keys:
          description: Values; one that expired counts until the next tick
          type: integer
          format: int64
        tombstones: {description: Deletions that are remembered, type: integer, format: int64}
        bytes: {description: Bytes that all records take in memory, type: integer, format: int64}
        history_bytes:
          description: The part of them that is history beyond the apps' quotas
          type: integer
          format: int64
        max_bytes:
          description: How many the rest may take, with those that are set aside
          type: integer
          format: int64
        max_app_bytes:
          description: How many the live values of one app may take
          type: integer
          format: int64
        set_aside_secrets:
          description: Former master secrets whose records are set aside
          type: integer
          format: int32
        set_aside_bytes: {description: Bytes that those records take, type: integer, format: int64}
        changes:
          description: How many numbers the change feed has given out
          type: integer
          format: int64
    ConsoleResponse.TicksView:
      description: The heartbeat.
      type: object
      required: [interval_ms, last, history]
      properties:
        interval_ms:
          description: From the start of one tick to that of the next
          type: integer
          format: int64
          minimum: 0
        last:
          description: The latest tick that came to an end
          anyOf: [{$ref: "#/components/schemas/StatusResponse.TickView"}, {type: "null"}]
        history:
          description: >-
            The latest ticks that did, oldest first; a number that is missing is of a tick that hung
            and was given up
          type: array
          items: {$ref: "#/components/schemas/ConsoleResponse.PastTick"}
    CountersByWallet:
      description: A number for each wallet.
      type: object
      propertyNames: {$ref: "#/components/schemas/WalletKey"}
      additionalProperties: {type: integer, format: int64}
    CustodyEntry:
      description: A custodian and its share.
      type: object
      required: [name, public_key, index, commitment]
      oneOf:
        - required: [name, public_key, index, commitment, sealed_share]
          properties:
            sealed_share: {description: For a former key, type: object}
        - required: [name, public_key, index, commitment, hybrid_key, hybrid_share]
          properties:
            hybrid_share: {description: For a hybrid key, type: object}
      properties:
        name: {description: Name of the custodian, type: string}
        public_key:
          description: The P-384 key of the custodian's envelopes, and of `sealed_share`
          type: string
          pattern: "^[0-9a-f]{240}$"
        index:
          description: Index of the share
          type: integer
          format: int32
          minimum: 1
          maximum: 255
        commitment:
          description: >-
            SHA-256 over `nova-kms:custody-commitment:v1`, the index as one byte and the share, in
            hex
          type: string
          pattern: "^[0-9a-f]{64}$"
        hybrid_key: {$ref: "#/components/schemas/HybridKey", description: Only in format 3}
        hybrid_share:
          $ref: "#/components/schemas/HybridBox"
          description: The share, for the holder of `hybrid_key` alone
        sealed_share:
          $ref: "#/components/schemas/SealedShare"
          description: >-
            The share, for the holder of that key alone: ECDH, then HKDF-SHA256 with the salt
            `nova-kms:custody-share:v1` and, as info, the canonical JSON of the cluster, the index
            and the name; then AES-256-GCM
          type: object
    CustodyFile:
      description: >-
        The master secret in shares, one sealed to each custodian. Canonical JSON: its bytes are
        those that the node made and signed.
      type: object
      required: [format, cluster, threshold, created_at_ms, custodians, signer, signature]
      properties:
        format:
          description: >-
            Format 3 exactly if a custodian has a hybrid key. Otherwise format 1 until the master
            secret is rotated, and format 2 afterwards
          type: string
          enum: [nova-kms-custody-1, nova-kms-custody-2, nova-kms-custody-3]
        encrypted_secret:
          description: >-
            After a rotation: the whole master secret under AES-256-GCM with a random key and no
            associated data, as a 12-byte nonce, the ciphertext and a 16-byte tag. The shares are
            then shares of that 32-byte key
          type: string
          pattern: "^[0-9a-f]{184,4152}$"
        cluster:
          $ref: "#/components/schemas/ClusterIdentity"
          description: What the secret is of
          type: object
        threshold:
          description: How many shares make the secret
          type: integer
          format: int32
          minimum: 2
          maximum: 64
        created_at_ms:
          description: When it was made, in Unix milliseconds
          type: integer
          format: int64
        custodians:
          description: Who they are, in the order of their indices
          type: array
          items: {$ref: "#/components/schemas/CustodyEntry"}
        signer:
          description: The wallet of the node that made it
          type: string
          pattern: "^0x[0-9a-f]{40}$"
        signature:
          description: >-
            Its EIP-191 signature over `NovaKMS:Custody:` and, in hex, the SHA-256 of the file's
            canonical JSON without this field
          type: string
          pattern: "^0x[0-9a-f]{130}$"
    DataDeleteRequest:
      description: >-
        A value to delete. A body with a `value`, or with what requests to sign have, is refused.
      type: object
      required: [key]
      properties:
        key: {description: Key of the value, type: string, minLength: 1, maxLength: 2048}
        write_concern:
          description: >-
            How many members have to hold it before it is answered: `one` other, a `majority` of the
            cluster's members, or `all` of them. Asks for more than `KMS_WRITE_CONCERN`, never for
            less
          anyOf: [{type: string, enum: [local, one, majority, all]}, {type: "null"}]
        if_version:
          description: >-
            The `version` that the value has to have, as an answer gave it. Else it is a `conflict`
          type: [string, "null"]
          minLength: 1
          maxLength: 64
        id:
          description: >-
            Text of the client's own: for ten minutes a further request of the app for the same key
            with the same `id`, at any node, is the same one, and takes effect once. A different
            request with the same `id` gets 400 `id_reused`
          type: [string, "null"]
          minLength: 1
          maxLength: 64
        once:
          description: Makes all attempts of one call take effect at most once
          anyOf: [{$ref: "#/components/schemas/Once"}, {type: "null"}]
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    DataDeleteResponse:
      description: That a value was deleted.
      type: object
      required: [app_id, key, deleted, replicas, bound]
      properties:
        app_id:
          description: The app, as the registry has it; up to 78 digits
          type: integer
          minimum: 0
        key: {description: Key of the value, type: string}
        deleted:
          description: Always true; a key without a value is answered with 404
          type: boolean
        replicas:
          description: How many members are known to hold the deletion, this node included
          type: integer
          format: int32
          minimum: 1
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    DataListResponse:
      description: The keys of the app's values.
      type: object
      required: [app_id, keys, count, complete, bound]
      properties:
        app_id:
          description: The app, as the registry has it; up to 78 digits
          type: integer
          minimum: 0
        keys: {description: "Keys that have a value, sorted", type: array, items: {type: string}}
        count: {description: How many they are, type: integer, format: int32, minimum: 0}
        prefix:
          description: The requested prefix, which may be empty. Present in pages only
          type: string
        next:
          description: The `after` of the following page. Absent on the last page
          type: string
        complete:
          description: >-
            Whether these are all that were acknowledged until two sync intervals ago, and what
            reached this node since; false: there may be more
          type: boolean
        fresh:
          description: Present if a majority confirmed that no earlier acknowledged write is missing
          type: boolean
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    DataReadResponse:
      description: A value.
      type: object
      required: [app_id, key, value, updated_at_ms, version, bound]
      properties:
        app_id:
          description: The app, as the registry has it; up to 78 digits
          type: integer
          minimum: 0
        key: {description: Key of the value, type: string}
        value:
          description: Base64 of its bytes; may be empty
          type: string
          pattern: "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$"
        updated_at_ms:
          description: When it was written, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
        version:
          description: >-
            Names what was written, alike at all members; another one for each write. Text to
            compare, and for `if_version`
          type: string
        fresh:
          description: Present if a majority confirmed that no earlier acknowledged write is missing
          type: boolean
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    AdminRequest:
      description: >-
        The arguments of an operation. Most have none.
      type: object
      required: [bound]
      properties:
        seconds:
          description: For `drain`, the time limit, 0 to 300.
          type: integer
        wallet:
          description: For `pull`, the node to merge from.
          type: string
        wallets:
          description: For `lost`, wallets separated by commas, `awaited` or `self`.
          type: string
        file:
          description: >-
            For `check_backup` and the operations that restore, the name of a backup in `KMS_DATA_DIR`.
          type: string
        keep:
          description: For `backup_and_prune`, how many complete backups to keep.
          type: integer
        name:
          description: With `app`, the NAME in `nova-kms/restored/NAME/`.
          type: string
        prefix:
          description: With `name`, the beginning of the keys to copy.
          type: string
        dry_run:
          description: With `name`, whether to count the values without copying them.
          type: boolean
        confirms:
          description: >-
            For `download`, whether the client will send `saved`. Otherwise the backup counts as made
            with its last chunk.
          type: boolean
        saved:
          description: For `download`, says that the whole file is saved. `offset` is its length.
          type: boolean
        hash:
          description: >-
            For `rotate_confirm`, the hash that `rotate_prepare` returned. Save the custody file
            first. For `use_secret`, the hash of the secret that the cluster should have, or `new`.
          type: string
        app:
          description: >-
            For `check_app`, `accept_app`, `readmit`, `check_app_deletion`, `delete_app_data` and
            `restore_app`, the app's id in decimal. It makes `upload` act like `restore_app`.
          type: string
        created_at:
          description: For `accept_app`, the `present.created_at` that `check_app` returned.
          type: string
        subject:
          description: For `readmit`, the instance's wallet, `version-ID` or `app`, as the refusal names it.
          type: string
        older_generation:
          description: >-
            For `upload`, `check_backup`, `restore_reviving` and with `name`, whether to accept a backup
            from before a rotation.
          type: boolean
        revive_deleted:
          description: >-
            Makes `upload` act like `restore_reviving`, which merges a backup that is older than
            `TOMBSTONE_RETENTION_MS` even if no member reports lost data.
          type: boolean
        include_erased:
          description: >-
            With `name`, makes `upload` act like `restore_app_with_erased`, which also copies the keys
            that were erased since the backup.
          type: boolean
        transfer:
          description: For `download` and `upload`, from the first response. Omit it to begin.
          type: string
        offset:
          description: For `download` and `upload`, the position of the chunk in the file.
          type: integer
        data:
          description: For `upload`, Base64 of up to 512 KiB.
          type: string
        merge:
          description: For `upload`, whether to merge the records. Otherwise they are only checked.
          type: boolean
        last:
          description: For `upload`, whether the file ends with this chunk.
          type: boolean
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    AdminResponse:
      description: >-
        The result of the JMX operation, or for `status` the attributes, with names in snake case. A
        result that is not composite is in `result`. Like `backup`, `download` says whether the backup
        is `complete`, and otherwise in `missing` why not.
      type: object
      required: [bound]
      properties:
        transfer:
          description: For `download` and `upload`, the name of the transfer.
          type: string
        file:
          description: The name of the backup.
          type: string
        data:
          description: For `download`, Base64 of the chunk.
          type: string
        last:
          description: For `download`, whether the file ends with this chunk.
          type: boolean
        records:
          description: The number of records so far.
          type: integer
        findings:
          description: For `check_safety`, the node's findings, including those that are not public.
          type: array
          items: {$ref: "#/components/schemas/Finding"}
        refuses_exposures:
          description: >-
            For `rotate_check`, true if `rotate_prepare` refuses the listed `exposures`, and
            `rotate_prepare_exposed` accepts them.
          type: boolean
        generations:
          description: For `download`, the digits by which names of backups refer to this cluster.
          type: array
          items: {type: string}
        bound:
          description: The request that this answers.
          $ref: "#/components/schemas/BoundRequest"
    Holder:
      description: >-
        Proves that the responder holds the master secret. A response has it if the request has
        `bound.query` and an HMAC.
      type: object
      required: [mac]
      properties:
        mac:
          description: >-
            Hex HMAC-SHA256, under the sync key, of the text
            `NovaKMS:SyncResponse:<the responder's wallet>:<x-kms-signature as received>`.
          type: string
          pattern: "^[0-9a-f]{64}$"
        protocol_number: {description: The responder's protocol number., type: integer, minimum: 2}
        agreed:
          description: The highest number that all members have stated, if the responder knows one.
          type: integer
          minimum: 3
        journal: {description: Whether the responder keeps a journal., type: boolean}
        vouches: {description: Whether the responder has caught up., type: boolean}
    KeyListRequest:
      description: A request for an app's keys.
      type: object
      properties:
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    KeyListResponse:
      description: An app's keys and their last use.
      type: object
      required:
        [app_id, keys, cut, more_secrets, locks, min_generation, latest_generation, generations,
         since_ms, complete_since_ms, unknown, bound]
      properties:
        app_id: {description: The app., type: integer}
        keys:
          description: The keys that instances have asked for, and the stored secrets.
          type: array
          items: {$ref: "#/components/schemas/ListedKey"}
        cut:
          description: >-
            For each kind that has more names than fit, the start of the last hour in which names
            and uses may be missing. `public_key` stands for signing keys that have not signed.
          type: object
          additionalProperties: {type: integer}
        grants:
          description: The names of the grants that were issued or used.
          type: array
          items:
            type: object
            required: [name, last_used_hour_ms]
            properties:
              name: {description: The name., type: string}
              last_used_hour_ms: {description: Its last use., $ref: "#/components/schemas/LastUse"}
        revoked: {description: As in `LocksResponse`., $ref: "#/components/schemas/Revocations"}
        more_secrets: {description: Whether the app may have further secrets., type: boolean}
        revision: {description: As in `LocksResponse`., type: integer}
        locks:
          description: As in `LocksResponse`.
          type: array
          items: {type: object, required: [by, at_ms]}
        min_generation:
          description: The highest minimum of any wallet, or 0.
          $ref: "#/components/schemas/Generation"
        latest_generation:
          description: The latest generation of the master secret.
          $ref: "#/components/schemas/Generation"
        generations:
          description: The last use of every generation, which is exact even if the list is cut.
          type: array
          items:
            type: object
            required: [generation, last_used_hour_ms]
            properties:
              generation: {description: The generation., $ref: "#/components/schemas/Generation"}
              last_used_hour_ms: {description: Its last use., $ref: "#/components/schemas/LastUse"}
        since_ms: {description: When the cluster began to note use., type: [integer, "null"]}
        complete_since_ms:
          description: The time since which no use is missing; null if `unknown` has a reason.
          type: [integer, "null"]
        unknown:
          description: The reasons why use may be missing up to now, as sentences.
          type: array
          items: {type: string}
        bound:
          description: The request that this answers.
          $ref: "#/components/schemas/BoundAnswer"
    LastUse:
      description: >-
        The start of the hour of the last noted use, in Unix milliseconds. The use itself was up to
        an hour later. Null if none was noted.
      type: [integer, "null"]
    ListedKey:
      description: A key in one generation, the keys of single messages in one, or a secret.
      type: object
      required: [kind, name, state, last_used_hour_ms]
      properties:
        kind: {description: What it is., type: string, enum: [signing, derived, messages, secret]}
        name: {description: "The name, or the path without a context.", type: string}
        state:
          description: "`retired` means below the app's minimum generation."
          type: string
          enum: [enabled, disabled, retired]
        last_used_hour_ms: {description: Its last use., $ref: "#/components/schemas/LastUse"}
        generation:
          description: Absent for a secret without a policy.
          $ref: "#/components/schemas/Generation"
        algorithm: {description: The algorithm of a signing key., type: string}
        policy_hash: {description: The hash of a key's policy., type: string}
        address: {description: The address of a secp256k1 key., type: string}
    LockLiftRequest:
      description: The wallets whose locks to lift. It has either `by` or `others`.
      type: object
      required: [revision, bound]
      properties:
        revision: {$ref: "#/components/schemas/LocksRevision", description: The revision of the locks}
        by: {description: The address of one wallet., type: string}
        others: {description: All wallets but the signer., type: boolean}
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    LockListRequest:
      description: A request for an app's locks.
      type: object
      properties:
        below:
          description: Asks for the secrets with a policy that are older than this generation.
          $ref: "#/components/schemas/Generation"
        admins: {description: Asks for the app's admins., type: boolean}
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    LockMinimumRequest:
      description: A wallet's minimum generation.
      type: object
      required: [generation, revision, bound]
      properties:
        revision: {$ref: "#/components/schemas/LocksRevision", description: The revision of the locks}
        generation:
          description: At most the latest generation. 0 lifts the minimum.
          $ref: "#/components/schemas/Generation"
        others: {description: Also lifts the higher minimums of other wallets., type: boolean}
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    LockNameRequest:
      description: A name to disable, or with `revision` to enable.
      type: object
      required: [name, bound]
      properties:
        name: {description: "A signing key's name, or a path with any `:context`.", type: string}
        revision: {$ref: "#/components/schemas/LocksRevision", description: The revision of the locks}
        others: {description: Also lifts the locks of other wallets. Only to enable., type: boolean}
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    LocksResponse:
      description: An app's locks.
      type: object
      required: [app_id, revision, locks, min_generation, latest_generation, bound]
      properties:
        app_id: {description: The app., type: integer}
        revision: {$ref: "#/components/schemas/LocksRevision", description: The revision of the locks}
        locks:
          description: Each has `name` or `min_generation`, the wallet `by`, `at_ms` and `revision`.
          type: array
          items: {type: object, required: [by, at_ms]}
        min_generation:
          description: The highest minimum of any wallet, or 0.
          $ref: "#/components/schemas/Generation"
        latest_generation:
          description: The latest generation of the master secret.
          $ref: "#/components/schemas/Generation"
        listed:
          description: >-
            After the revocation of one name, whether `keys/list` shows it. Absent if the list lacks
            the name but is incomplete.
          type: boolean
        revoked: {description: Absent if there are none., $ref: "#/components/schemas/Revocations"}
        pending:
          description: After a change, the members that have not confirmed it. It is stored anyway.
          type: array
          items: {type: string}
        admins:
          description: If asked for, the wallets that the app has named, or null if it has no list.
          type: [array, "null"]
          items: {type: string}
        old_secrets:
          description: If the request has `below`, the names of the older secrets with a policy.
          type: array
          items: {type: string}
        bound:
          description: The request that this answers.
          $ref: "#/components/schemas/BoundAnswer"
    LocksRevision:
      description: >-
        Grows with each change of an app's locks. A request lifts only the locks up to the revision
        that it names, so a delayed attempt lifts none that was set later.
      type: integer
      minimum: 0
    SecretBatchRequest:
      description: Secrets to store. Each name may occur only once.
      type: object
      required: [secrets]
      properties:
        secrets:
          description: Each entry has the fields of `SecretRequest`, except `bound`.
          type: array
          minItems: 1
          maxItems: 100
          items: {type: object, required: [name]}
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    SecretListRequest:
      description: >-
        One page of the list of secrets.
      type: object
      properties:
        after:
          description: The `next` of the previous page.
          type: string
        limit:
          description: The maximum number of secrets, 1 to 10,000.
          type: integer
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    SecretListResponse:
      description: >-
        One page of the list of secrets.
      type: object
      required: [app_id, secrets, complete, bound]
      properties:
        app_id:
          description: The app.
          type: integer
        secrets:
          description: The name, version and time of each secret, and `expires_at_ms`, which is null if it has no TTL.
          type: array
          items: {type: object, required: [name, version, updated_at_ms]}
        complete:
          description: Whether this node is known to hold every record.
          type: boolean
        takes_batches:
          description: Whether this node has `POST /apps/{app}/secrets/batch`.
          type: boolean
        next:
          description: The `after` of the next page. Absent on the last page.
          type: string
        bound:
          description: The request that this answers.
          $ref: "#/components/schemas/BoundAnswer"
    SecretRequest:
      description: >-
        A secret to store or delete. The other fields of `DataWriteRequest` or `DataDeleteRequest`
        may be added, except `key`.
      type: object
      required: [name]
      properties:
        name:
          description: The name of the secret.
          type: string
          pattern: "^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$"
        value:
          description: Base64 of the value to store.
          type: string
        plaintext:
          description: >-
            Instead of `value`, and only with `policy`: Base64 of a value that the node encrypts
            before it stores it. A node without the extension `secret_policies` refuses the request.
          type: string
        policy:
          description: >-
            A policy with only `callers`. The stored value is what the clients' `encrypt` returns for
            this policy and the latest generation, with `nova-kms/secrets/<name>` as associated data.
          type: object
        bound:
          description: The request and its signer.
          $ref: "#/components/schemas/BoundRequest"
    SecretResponse:
      description: >-
        As `DataWriteResponse` or `DataDeleteResponse`, with `name` instead of `key`.
      type: object
      required: [app_id, name, bound]
      properties:
        version: {description: "After a write, as in `DataWriteResponse`.", type: string}
        updated_at_ms: {description: "After a write, as in `DataWriteResponse`.", type: integer}
        replicas: {description: How many members hold the change., type: integer}
        app_id:
          description: The app.
          type: integer
        name:
          description: The name of the secret.
          type: string
        policy_hash:
          description: The hash of the policy under which the secret was stored, if it has one.
          type: string
        bound:
          description: The request that this answers.
          $ref: "#/components/schemas/BoundAnswer"
    DataWriteRequest:
      description: A value to write.
      type: object
      required: [key, value]
      properties:
        key:
          description: "Key of the value: 1 to 2048 bytes in UTF-8, any characters"
          type: string
          minLength: 1
          maxLength: 2048
        value:
          description: >-
            Base64 of its bytes: at most `MAX_KV_VALUE_SIZE_BYTES` in plain, and no more than fits
            into `MAX_REQUEST_BODY_BYTES` after Base64 and hex: 3/4 of (half of that less 2400)
            bytes, 784632 with the defaults; may be empty
          type: string
          format: binary
          pattern: "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$"
        ttl_ms:
          description: How long it is valid, in milliseconds; 0 and null mean for ever
          type: [integer, "null"]
          format: int64
          minimum: 0
          default: 0
        write_concern:
          description: >-
            How many members have to hold it before it is answered: `one` other, a `majority` of the
            cluster's members, or `all` of them. Asks for more than `KMS_WRITE_CONCERN`, never for
            less
          anyOf: [{type: string, enum: [local, one, majority, all]}, {type: "null"}]
        if_absent:
          description: >-
            Whether there has to be no value: never written, deleted, or expired. Else it is a
            `conflict`
          type: boolean
          default: false
        if_version:
          description: >-
            The `version` that the value has to have, as an answer gave it. Else it is a `conflict`
          type: [string, "null"]
          minLength: 1
          maxLength: 64
        id:
          description: >-
            Text of the client's own: for ten minutes a further request of the app for the same key
            with the same `id`, at any node, is the same one, and takes effect once. A different
            request with the same `id` gets 400 `id_reused`
          type: [string, "null"]
          minLength: 1
          maxLength: 64
        once:
          description: Makes all attempts of one call take effect at most once
          anyOf: [{$ref: "#/components/schemas/Once"}, {type: "null"}]
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    DataWriteResponse:
      description: That a value was written.
      type: object
      required: [app_id, key, updated_at_ms, replicas, version, bound]
      properties:
        app_id:
          description: The app, as the registry has it; up to 78 digits
          type: integer
          minimum: 0
        key: {description: Key of the value, type: string}
        updated_at_ms:
          description: The time that it got, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
        replicas:
          description: How many members are known to hold it, this node included
          type: integer
          format: int32
          minimum: 1
        version:
          description: >-
            Names what was written, alike at all members; another one for each write. Text to
            compare, and for `if_version`
          type: string
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    ProcessStatement:
      description: >-
        Identifies the process that sent a message. A position is
        `INCARNATION/GENERATION/SEGMENT/OFFSET`.
      type: object
      required: [id, cleared]
      properties:
        id: {description: "Random, and new with each start", type: string}
        cleared:
          description: Whether it may count even if the receiver can't reach its URL
          type: boolean
        base: {description: The position of the journal that it found at its start, type: string}
        position: {description: The position of its journal now, type: string}
        loss: {description: "A number for its present loss or empty start, if any", type: integer, format: int64}
        accepted: {description: True if `loss` is an empty start that its settings accept, type: boolean}
        owed: {description: True if `position` is that of a journal which it has lost, type: boolean}
        phase:
          description: Grows whenever it stops waiting for a journal; 0 if it is left out
          type: integer
          format: int64
        verdict:
          description: "In a response: what the responder finds at the requester's URL"
          type: string
          enum: [reached, unreached, unconfirmed, duplicate]
        refused:
          description: "In a response: whether the request was ignored, so that there is no result"
          type: boolean
    DeltaRequest:
      description: Records that changed.
      type: object
      required: [type, data]
      properties:
        type: {description: "`delta`", type: string, const: delta}
        life:
          description: >-
            The sender's incarnation; the answer then tells that of this node
          type: integer
          format: int64
          minimum: 1
        lives:
          description: The latest incarnation of each member that the sender knows of
          $ref: "#/components/schemas/CountersByWallet"
        sender_wallet:
          description: The sender's own wallet
          type: [string, "null"]
          pattern: "^(0[xX])?[0-9a-fA-F]{40}$"
        data:
          description: The records of each app, under its number in decimal
          $ref: "#/components/schemas/RecordsByApp"
        tell_epoch:
          description: >-
            Whether the answer is to tell the `epoch`
          type: boolean
        asks_position: {description: Asks for `heard`, type: boolean}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    DeltaResponse:
      description: What became of the records of a `delta`.
      type: object
      required: [status, total, merged, skipped, rejected, skip_reasons]
      properties:
        status: {description: "`ok`: the batch was processed", type: string, const: ok}
        epoch:
          description: Which incarnation of this node's memory has them; where it was asked for
          type: string
          format: uuid
        heard: {description: The last known position of the sender's journal, type: string}
        life:
          description: The incarnation of this node that has them; where the sender told its own
          type: integer
          format: int64
          minimum: 1
        lives:
          description: The latest incarnation of each member that this node knows of
          $ref: "#/components/schemas/CountersByWallet"
        claimed_until_ms:
          description: >-
            None of them counts as held here that was written at this time, or earlier, in Unix
            milliseconds: this node may have forgotten what it promised
          type: integer
          format: int64
          minimum: 0
        claimed:
          description: The keys for which this node promised that nothing earlier counts
          type: array
          items: {$ref: "#/components/schemas/ClaimedKey"}
        predecessors:
          description: The records that the node held under the same keys before the merge
          type: array
          items: {$ref: "#/components/schemas/Predecessor"}
        total: {description: How many records it had, type: integer, format: int64, minimum: 0}
        merged:
          description: How many changed what is stored
          type: integer
          format: int64
          minimum: 0
        skipped:
          description: How many this node had already, or newer
          type: integer
          format: int64
          minimum: 0
        rejected: {description: How many it did not take, type: integer, format: int64, minimum: 0}
        skip_reasons:
          description: Why, each with its number
          type: object
          propertyNames: {$ref: "#/components/schemas/WordKey"}
          additionalProperties: {type: integer, format: int64}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    DeriveRequest:
      description: >-
        Which of its keys an app asks for (protocol, section 6). One that an app may not have can't
        be asked for.
      type: object
      required: [path]
      properties:
        path:
          description: >-
            Names the key: 1 to 4096 bytes in UTF-8; `data_key`, and what begins with `data_key:`,
            is reserved
          type: string
          minLength: 1
          maxLength: 4096
        context:
          description: Tells keys of one path apart; may be empty; at most 4096 bytes in UTF-8
          type: string
          maxLength: 4096
        length:
          description: >-
            Length of the key in bytes: 1 to 1024; decimal digits as text are taken, too
          type: [integer, string]
          format: int32
          pattern: "^[0-9]{1,18}$"
          minimum: 1
          maximum: 1024
          default: 32
        policy: {$ref: "#/components/schemas/KeyPolicy", description: The key's policy}
        generation: {$ref: "#/components/schemas/Generation", description: 0 by default}
        default_generation:
          description: >-
            Without `generation`, says that the caller named none. An app that was enrolled after a
            rotation then gets 400 `generation_required`
          type: boolean
        attestation:
          $ref: "#/components/schemas/CallerAttestation"
          description: The proof of the image that the caller runs
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    DeriveResponse:
      description: A key of the app.
      type: object
      required: [app_id, path, key, length, bound]
      properties:
        app_id:
          description: The app, as the registry has it; up to 78 digits
          type: integer
          minimum: 0
        path: {description: As it was asked for, type: string}
        key:
          description: Base64 of the key
          type: string
          pattern: "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$"
        length: {description: Length of the key in bytes, type: integer, format: int32}
        policy_hash:
          description: The hash of the key's policy; present only if the request had a policy
          type: string
          pattern: "^0x[0-9a-f]{64}$"
        generation: {$ref: "#/components/schemas/Generation", description: The key's generation}
        latest_generation: {$ref: "#/components/schemas/Generation", description: The newest one}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    Envelope: &envelope
      description: >-
        An encrypted body, as callers send it. Hex may be in either case, with or without 0x.
      type: object
      required: [sender_tee_pubkey, nonce]
      properties: &envelopeFields
        sender_tee_pubkey:
          description: The sender's P-384 key, as it is registered.
          type: string
          pattern: "^(0[xX])?([0-9a-fA-F]{240}|[0-9a-fA-F]{194})$"
        nonce:
          description: "12 bytes, never used before between the two keys."
          type: string
          pattern: "^(0[xX])?[0-9a-fA-F]{24}$"
        encrypted_data:
          description: Ciphertext and tag of AES-256-GCM.
          type: string
          pattern: "^(0[xX])?([0-9a-fA-F]{2})*$"
        ciphertext:
          description: Another name of `encrypted_data`, which counts where both are there.
          type: string
          pattern: "^(0[xX])?([0-9a-fA-F]{2})*$"
      anyOf: [{required: [encrypted_data]}, {required: [ciphertext]}]
    ErrorBody:
      description: Every error's body (protocol, section 6).
      type: object
      required: [code, message]
      properties:
        code: {description: One word that programs can act on, type: string}
        message:
          description: >-
            What was wrong and what to do, for the reader; never a secret, never the text of a
            foreign exception
          type: string
        budget: {description: "Of `budget_exceeded`: the budget that lacks room", type: string}
        remaining: {$ref: "#/components/schemas/Amount", description: What that budget has left}
        retry_after_seconds:
          description: "Of `budget_exceeded`: when the amount fits; missing if it never can"
          type: integer
          format: int64
          minimum: 1
        reason: {$ref: "#/components/schemas/NotServedReason", description: Why it was not served}
        version: {description: "Of a `conflict` with a value: its `version`", type: string}
        updated_at_ms:
          description: "Of a `conflict` with a value: when it was written, in Unix milliseconds"
          type: integer
          format: int64
          minimum: 0
    Generation:
      description: A generation of the master secret. The first is 0, and each rotation adds one.
      type: integer
      minimum: 0
      maximum: 63
    GrantHolder:
      description: The keys without which a grant is worthless.
      type: object
      required: [wallet, tee_pubkey]
      properties:
        wallet: {description: Its wallet., type: string}
        tee_pubkey: {description: Its P-384 key in hex., type: string}
        app_id: {description: "If any, the app of which it must stay an instance.", type: [integer, string]}
    GrantRequest:
      description: The terms of a new grant.
      type: object
      required: [name, holder, allow, valid_seconds]
      properties:
        name: {description: "The name by which it is revoked, in the form of a secret's.", type: string}
        holder: {description: Its holder., $ref: "#/components/schemas/GrantHolder"}
        allow:
          description: Its rights, such as `read:orders/*`.
          type: array
          minItems: 1
          maxItems: 64
          items: {type: string}
        valid_seconds: {description: How long it lasts., type: integer, minimum: 1, maximum: 31622400}
        bound: {$ref: "#/components/schemas/BoundRequest", description: What the message belongs to.}
    GrantResponse:
      description: A grant without its issuer's signature.
      type: object
      required:
        [format, name, app_id, issuer, holder, allow, issued_at, expires_at, cluster_key,
         unsigned_token, bound]
      properties:
        format: {description: The format of a grant's file., const: nova-kms-grant-1}
        name: {description: As requested., type: string}
        app_id: {description: The issuer's app., type: integer}
        issuer: {description: The caller's wallet., type: string}
        holder: {description: As requested., $ref: "#/components/schemas/GrantHolder"}
        allow: {description: As requested., type: array, items: {type: string}}
        issued_at: {description: In Unix seconds., type: integer}
        expires_at: {description: In Unix seconds., type: integer}
        cluster_key: {description: The address of the latest cluster key., type: string}
        unsigned_token: {description: The token up to its signature., type: string}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    GrantRevokeRequest:
      description: The grants to end.
      type: object
      required: [name]
      properties:
        name: {description: "Their name, or `*` for all.", type: string}
        bound: {$ref: "#/components/schemas/BoundRequest", description: What the message belongs to.}
    Revocations:
      description: The latest revocation of each name.
      type: array
      items: {type: object, required: [grant, by, at_ms]}
    MessageKeyRequest:
      description: Selects the key of a ciphertext.
      type: object
      properties:
        salt:
          description: To decrypt, the ciphertext's salt. Without it, the node chooses a new one.
          type: string
          pattern: "^[0-9a-fA-F]{64}$"
        generation:
          description: Required with `salt`. Otherwise the node uses its latest, and at least this one.
          $ref: "#/components/schemas/Generation"
        nonce: {description: "Is only echoed, and should depend on the plaintext.", type: string, maxLength: 64}
        erasable_key: {description: The name of an erasable key., type: string}
        policy: {$ref: "#/components/schemas/KeyPolicy", description: The key's policy}
        bound: {$ref: "#/components/schemas/BoundRequest", description: What the message belongs to.}
    MessageKeyResponse:
      description: The key of one ciphertext.
      type: object
      required: [app_id, salt, key, generation, latest_generation, bound]
      properties:
        app_id: {description: The app., type: integer}
        salt: {description: In hex., type: string}
        key: {description: Base64 of the 32 bytes of the AES key and the 12 of the nonce., type: string}
        nonce: {description: As requested., type: string}
        erasable_key: {description: As requested., type: string}
        policy_hash: {description: Present if the request had a policy., type: string}
        generation: {$ref: "#/components/schemas/Generation", description: The key's generation}
        latest_generation: {$ref: "#/components/schemas/Generation", description: The newest one}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    HealthResponse:
      description: "`GET /health` of an open gate; a closed one is an error."
      type: object
      required: [status]
      properties:
        status: {description: "`UP`, as MicroProfile Health says it", type: string, const: UP}
    IdentityResponse:
      description: "`GET /identity`: who this node is, proven by its wallet."
      type: object
      required: [tee_wallet, tee_pubkey, signature]
      properties:
        tee_wallet: {description: Its wallet, type: string, pattern: "^0x[0-9a-f]{40}$"}
        tee_pubkey: {description: "Its P-384 key, as SubjectPublicKeyInfo in hex", type: string}
        signature:
          description: The wallet's EIP-191 signature of `NovaKMS:Identity:<nonce>:<tee_pubkey>`
          type: string
    KeyClaim:
      description: What a node keeps for one key.
      type: object
      required: [app_id, key, promised_ms]
      properties:
        app_id:
          description: The number of the app in decimal
          type: string
          pattern: "^(0|[1-9][0-9]{0,77})$"
        key: {description: "The key, any text", type: string}
        promised_ms:
          description: The time of its latest promise, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
        record: {description: What it has, $ref: "#/components/schemas/StoredRecord"}
        ids:
          description: The hash of each request id that claimed the key, and when it first did
          type: array
          items: {type: array, items: {type: integer, format: int64}}
        ids_since_ms:
          description: Ids that were first claimed up to this time may be missing
          type: integer
          format: int64
        accepted:
          $ref: "#/components/schemas/ProposalData"
          description: The latest proposal that it accepted
    KeyPolicy:
      description: >-
        The restrictions on a key, with `callers`, `allow` or both; at most 8 KiB in normal form.
        Its hash is an input of the key derivation, so a different policy gives a different key.
        The manual's page on policies describes every member.
      type: object
      required: [policy]
      properties:
        policy: {description: "The version of the format: 1", type: [integer, string]}
        callers:
          description: >-
            The app versions that may use the key: `min_version`, `min_version_age_seconds`,
            `measurements`, `attested`
          type: object
          properties:
            attested:
              description: The images of which a caller must prove one, as `measurements` or `signers`
              type: object
              additionalProperties: {type: array}
          additionalProperties: {type: [integer, string, array]}
        budgets:
          description: 1 to 8 limits on the total that rules charge in a sliding window, by name
          type: object
          additionalProperties:
            type: object
            required: [max, seconds]
            properties:
              max: {description: The highest total, type: [integer, string]}
              seconds: {description: "The window: 60 to 31,622,400", type: [integer, string]}
        allow:
          description: >-
            Up to 32 distinct rules for a secp256k1 signing key, each with one of `transaction`,
            `typed_data` and `message`. The constraints `max_seconds_ahead`, `min_ratio` and
            `halves`, and `"any"` as `to` or `chain_id`, need the extension `bounded_policies`
          type: array
          minItems: 1
          items: {type: object}
    KeyProof:
      description: The cluster key's proof that a public key belongs to an app.
      type: object
      required: [chain_id, kms_registry, signer, signature]
      properties:
        chain_id: {description: The domain's `chainId`, type: integer, minimum: 1}
        kms_registry:
          description: The domain's `verifyingContract`
          type: string
          pattern: "^0x[0-9a-f]{40}$"
        signer: {description: The cluster key, type: string, pattern: "^0x[0-9a-f]{40}$"}
        signature:
          description: The EIP-712 signature of the struct `AppKey`, with v 27 or 28
          type: string
          pattern: "^0x[0-9a-f]{130}$"
    LookupKey:
      description: The last key of the page before; missing at first
      type: object
      required: [app_id, key]
      properties:
        app_id:
          description: The number of the app in decimal
          type: string
          pattern: "^(0|[1-9][0-9]{0,77})$"
        key: {description: "The key, any text", type: string}
    LookupRequest:
      description: >-
        Asks what a node holds under some keys.
      type: object
      required: [type, life, lives, keys]
      properties:
        type: {description: "`lookup`", type: string, const: lookup}
        life: {description: The sender's incarnation, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that the sender knows of
          $ref: "#/components/schemas/CountersByWallet"
        in_debt: {description: True if the sender is known to lack data, type: boolean}
        vouches: {description: Whether the sender has caught up, type: boolean}
        keys:
          description: Which keys
          type: array
          minItems: 1
          maxItems: 128
          items: {$ref: "#/components/schemas/LookupKey"}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    LookupResponse:
      description: What the node holds under the keys of a `lookup`.
      type: object
      required: [status, life, lives, vouches, whole, data]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        life:
          description: The incarnation of this node that was asked
          type: integer
          format: int64
          minimum: 1
        lives:
          description: The latest incarnation of each member that this node knows of
          $ref: "#/components/schemas/CountersByWallet"
        vouches:
          description: Whether this node has caught up, so that there is no more than that
          type: boolean
        claimed:
          description: >-
            True where a proposal for one of the keys waits here, so that only a claim can tell
          type: boolean
        whole:
          description: >-
            Of how many of the keys this is the answer, from the first on; the rest has to be asked
            for again
          type: integer
          format: int32
          minimum: 0
        data:
          description: >-
            The record of each of those keys that has one, under the number of its app in decimal;
            tombstones and expired ones, too
          $ref: "#/components/schemas/RecordsByApp"
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    RecordStamp:
      description: The time of a record in Unix milliseconds, and the last eight bytes of its tag.
      type: array
      minItems: 2
      maxItems: 2
      items: {type: integer, format: int64}
    ReadQuestion:
      description: A question about one key, or with `prefix` about a list.
      type: object
      required: [app_id]
      properties:
        app_id: {description: The number of the app in decimal, type: string}
        key: {description: "The key, any text", type: string}
        stamp: {$ref: "#/components/schemas/RecordStamp", description: The sender's record}
        fetch: {description: Whether to send later records however large they are, type: boolean}
        prefix: {description: The text with which the listed keys start, type: string}
        after: {description: The list starts behind this key, type: string}
        limit: {description: Maximum number of keys, type: integer, minimum: 1, maximum: 10001}
        digest: {description: The digest of the sender's list. Asks only for `same`, type: string}
    ReadAnswer:
      description: The answer to a `ReadQuestion`. It has one of `confirms`, `same` and `more`.
      type: object
      properties:
        confirms: {description: Whether the member counts for its record, type: boolean}
        stored: {$ref: "#/components/schemas/RecordStamp", description: Its record}
        forgotten:
          $ref: "#/components/schemas/RecordStamp"
          description: A record of the request that it has forgotten, and counts for instead
        accepted: {$ref: "#/components/schemas/RecordStamp", description: A later proposal}
        copied: {description: Whether it only copied that proposal from another member, type: boolean}
        settled: {$ref: "#/components/schemas/RecordStamp", description: A record known to be final}
        bytes: {description: The size of the records that `fetch` would bring, type: integer}
        promised: {description: Whether it has a promise that is later than its record, type: boolean}
        busy: {description: Whether it is writing the key, type: boolean}
        same: {description: Whether its list has that digest, type: boolean}
        keys: {description: Keys with a value or a proposal, type: array, items: {type: string}}
        open: {description: Those with an open proposal, type: array, items: {type: string}}
        more: {description: Whether further keys may follow, type: boolean}
    ReadRequest:
      description: Asks a member with protocol number 2 or later to confirm the sender's copy.
      type: object
      required: [type, data]
      properties:
        type: {description: "`read`", type: string, const: read}
        life: {description: The sender's incarnation, type: integer, format: int64, minimum: 0}
        lives:
          description: The latest incarnation of each member that the sender knows of
          $ref: "#/components/schemas/CountersByWallet"
        keys:
          description: The questions
          type: array
          maxItems: 128
          items: {$ref: "#/components/schemas/ReadQuestion"}
        data: {$ref: "#/components/schemas/RecordsByApp", description: Records to merge first}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    ReadResponse:
      description: The answers to a `read`.
      type: object
      required: [status, life, lives, vouches, has_claims, answers, data]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        life: {description: This node's incarnation, type: integer, format: int64, minimum: 0}
        lives:
          description: The latest incarnation of each member that this node knows of
          $ref: "#/components/schemas/CountersByWallet"
        vouches: {description: Whether this node counts in default reads, type: boolean}
        in_debt: {description: True if this node is known to lack data, type: boolean}
        has_claims: {description: Whether it remembers every promise and proposal, type: boolean}
        answers:
          description: One for each question, in the same order
          type: array
          items: {$ref: "#/components/schemas/ReadAnswer"}
        data:
          description: Stored and settled records that may win over the named ones
          $ref: "#/components/schemas/RecordsByApp"
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    MasterSecretRequest:
      description: Asks for the master secret. The one request that needs no `x-sync-signature`.
      type: object
      required: [type, ecdh_pubkey]
      properties:
        type: {description: "`master_secret_request`", type: string, const: master_secret_request}
        sender_wallet:
          description: The sender's own wallet
          type: [string, "null"]
          pattern: "^(0[xX])?[0-9a-fA-F]{40}$"
        ecdh_pubkey:
          description: A P-384 key that was made for this one request, in hex
          type: string
          pattern: "^(0[xX])?([0-9a-fA-F]{240}|[0-9a-fA-F]{194})$"
        hybrid_pubkey:
          $ref: "#/components/schemas/HybridKey"
          description: A second key that was made for this one request. Native nodes send none
        hybrid_signature:
          description: The wallet's EIP-191 signature of that key (protocol, section 21)
          type: string
        attestation:
          description: >-
            The document of the sender's TEE, in Base64. Its `nonce` is the SHA-256 of
            `NovaKMS:MasterSecret:1:` and the request's `x-kms-signature`, its `public_key` is
            `ecdh_pubkey`
          type: [string, "null"]
        key_signature:
          description: >-
            The wallet's EIP-191 signature of `NovaKMS:HandoverKey:<nonce>:<key>`: the document's
            nonce and the SHA-256 of `ecdh_pubkey` as a SubjectPublicKeyInfo, both in hex
          type: [string, "null"]
        candidate:
          $ref: "#/components/schemas/CandidateHash"
          description: Asks for this candidate of a rotation instead of the current secret
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    MasterSecretResponse:
      description: The master secret, sealed.
      type: object
      required: [status]
      oneOf:
        - required: [status, sealed]
          properties:
            sealed: {description: For a request without a hybrid key, type: object}
        - required: [status, sealed_hybrid]
          properties:
            sealed_hybrid: {description: For a request with a hybrid key, type: object}
      properties:
        status: {description: "`ok`", type: string, const: ok}
        sealed_hybrid:
          $ref: "#/components/schemas/HybridBox"
          description: Sealed for the request's `hybrid_pubkey`
        cluster:
          description: The SHA-256 of the cluster's identity, if `sealed_hybrid` is tied to it
          type: string
          pattern: "^[0-9a-f]{64}$"
        sealed:
          $ref: "#/components/schemas/SealedSecret"
          description: Sealed for `ecdh_pubkey`, if the request had no hybrid key
          type: object
        origin_records:
          description: The records of the secret's generations, the newest first
          type: array
          items: {$ref: "#/components/schemas/OriginRecord"}
        attestation:
          description: >-
            The document of the giver's TEE, in Base64, where the request had one. Its `nonce` is
            the SHA-256 of `NovaKMS:MasterSecretAnswer:1:` and the request's `x-kms-signature`, its
            `public_key` is the `ephemeral_pubkey` of `sealed`, or the P-384 point that ends `enc`
          type: [string, "null"]
        key_signature:
          description: >-
            The wallet's EIP-191 signature of `NovaKMS:HandoverKey:<nonce>:<key>`: the document's
            nonce and the SHA-256 of `ephemeral_pubkey` as a SubjectPublicKeyInfo, both in hex
          type: [string, "null"]
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    MajorityView:
      description: Whether this node reaches a majority. `node.verdict` says whether writes succeed.
      type: object
      required: [members, needed, reachable, available]
      properties:
        members: {description: "All members, this node included", type: integer, format: int32, minimum: 1}
        needed: {description: The size of a majority, type: integer, format: int32, minimum: 1}
        reachable:
          description: Those that respond, have not refused a push as closed, and have lost no data
          type: integer
          format: int32
          minimum: 0
        available:
          description: Whether those are a majority of every membership that is in force
          type: boolean
    MembersWithoutClaims:
      description: The members that the sender has seen to lack conditional writes; omitted if none.
      type: array
      items: {$ref: "#/components/schemas/WalletKey"}
    MembershipDigest:
      description: >-
        A digest of the sender's `MembershipLog`. A response has it if the request had it.
      type: string
    MembershipLog:
      description: >-
        The memberships that the sender counts its quorums in. A response has it if the digests
        differ.
      type: object
      required: [floor, active]
      properties:
        floor:
          description: Memberships that were last seen before this block are retired
          type: object
          required: [block_time, block]
          properties:
            block_time: {description: The block's time in Unix seconds, type: integer, format: int64, minimum: 0}
            block: {description: The block's number, type: integer, format: int64, minimum: 0}
        active:
          description: The other memberships, oldest first
          type: array
          items: {$ref: "#/components/schemas/MembershipRoster"}
    MembershipRequest:
      description: Reports the sender's progress in a membership change, and asks for the receiver's.
      type: object
      required: [type, life, lives, vouches, memberships]
      properties:
        type: {description: "`membership`", type: string, const: membership}
        sender_wallet: {description: The sender, $ref: "#/components/schemas/WalletKey"}
        life: {description: The incarnation of its process, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that it knows of
          $ref: "#/components/schemas/CountersByWallet"
        in_debt: {description: True if the sender is known to lack data, type: boolean}
        vouches: {description: Whether it lacks neither records nor claims, type: boolean}
        prepared_for:
          description: The membership for which it holds the state of all former ones
          $ref: "#/components/schemas/MembershipRoster"
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    MembershipResponse:
      description: The receiver's progress in a membership change.
      type: object
      required: [status, life, lives, vouches, memberships]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        life: {description: The incarnation of its process, type: integer, format: int64, minimum: 1}
        lives:
          description: The latest incarnation of each member that it knows of
          $ref: "#/components/schemas/CountersByWallet"
        in_debt: {description: True if the sender is known to lack data, type: boolean}
        vouches: {description: Whether it lacks neither records nor claims, type: boolean}
        prepared_for:
          description: The membership for which it holds the state of all former ones
          $ref: "#/components/schemas/MembershipRoster"
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    MembershipRoster:
      description: A membership, and the latest block at which the registry listed it.
      type: object
      required: [members, block_time, block]
      properties:
        members:
          description: All members
          type: array
          items: {$ref: "#/components/schemas/WalletKey"}
        block_time: {description: The block's time in Unix seconds, type: integer, format: int64, minimum: 0}
        block: {description: The block's number, type: integer, format: int64, minimum: 0}
    MembershipView:
      description: The state of membership changes.
      type: object
      required: [settled, behind, members, awaited]
      properties:
        settled: {description: False while a membership change is pending, type: boolean}
        behind:
          description: Whether a peer has read a later membership than this node's provider shows
          type: boolean
        members:
          description: The newest membership that this node knows, itself included
          type: array
          items: {$ref: "#/components/schemas/WalletKey"}
        awaited:
          description: The members of former memberships that the pending change waits for
          type: array
          items: {$ref: "#/components/schemas/WalletKey"}
    NodeEnvelope: &nodeEnvelope
      description: >-
        An encrypted body, as nodes send it: under the name of the ciphertext that the request used.
      type: object
      required: [sender_tee_pubkey, nonce]
      properties: &nodeEnvelopeFields
        sender_tee_pubkey:
          description: The sender's P-384 key, as it is registered.
          type: string
          pattern: "^[0-9a-f]{240}$"
        nonce:
          description: "12 bytes, never used before between the two keys."
          type: string
          pattern: "^[0-9a-f]{24}$"
        encrypted_data:
          description: Ciphertext and tag of AES-256-GCM.
          type: string
          pattern: "^([0-9a-f]{2}){16,}$"
        ciphertext:
          description: Another name of `encrypted_data`, which counts where both are there.
          type: string
          pattern: "^([0-9a-f]{2}){16,}$"
      anyOf: [{required: [encrypted_data]}, {required: [ciphertext]}]
    NodesResponse:
      description: "`GET /nodes` (protocol, section 6)."
      type: object
      required: [operators, count]
      properties:
        operators:
          description: The members of the cluster
          type: array
          items: {$ref: "#/components/schemas/NodesResponse.Operator"}
        count: {description: How many they are, type: integer, format: int32, minimum: 0}
    NodesResponse.Connection:
      description: >-
        What is known of a member, and how it was last reached. The fields of its status are null
        where it was not probed yet, as this node itself never is.
      type: object
      required:
        - in_peer_cache
        - cached_status
        - status_endpoint_reachable
        - status_endpoint_http_code
        - status_probe_ms
        - status_checked_at_ms
      properties:
        in_peer_cache:
          description: "True: all that are listed are members, this node included"
          type: boolean
        cached_status:
          description: >-
            Its status in the registry, as this node last read it: `ACTIVE` or `NON_ACTIVE`
          type: string
          pattern: "^(NON_)?ACTIVE$"
        kind:
          description: What its sealed responses have shown it to be (protocol, section 7)
          type: string
          enum: [ours, native, outdated, unknown]
        protocol_number:
          description: The number that it has last stated
          type: [integer, "null"]
          minimum: 1
        status_endpoint_reachable:
          description: Whether any HTTP answer came
          type: [boolean, "null"]
        status_endpoint_http_code:
          description: The status of that answer
          type: [integer, "null"]
          format: int32
        status_probe_ms:
          description: How long it took
          type: [integer, "null"]
          format: int64
          minimum: 0
        status_checked_at_ms:
          description: When it ended, in Unix milliseconds
          type: [integer, "null"]
          format: int64
          minimum: 0
    NodesResponse.InstanceView:
      description: An instance as the registry has it.
      type: object
      required:
        - instance_id
        - app_id
        - version_id
        - operator
        - instance_url
        - tee_wallet
        - zk_verified
        - instance_status
        - registered_at
      properties:
        instance_id: {description: Its number, type: integer, minimum: 0}
        app_id: {description: The app that it runs, type: integer, minimum: 0}
        version_id: {description: The version that it runs, type: integer, minimum: 0}
        operator: {description: Who registered it, type: string, pattern: "^0x[0-9a-f]{40}$"}
        instance_url: {description: Where it listens, type: string}
        tee_wallet: {description: Its wallet, type: string, pattern: "^0x[0-9a-f]{40}$"}
        zk_verified: {description: Whether its attestation was verified, type: boolean}
        instance_status:
          $ref: "#/components/schemas/NodesResponse.StatusView"
          description: Its status
          type: object
        registered_at: {description: Unix seconds, type: integer, format: int64}
    NodesResponse.Operator:
      description: One member.
      type: object
      required: [operator, instance, connection]
      properties:
        operator: {description: Its wallet, type: string, pattern: "^0x[0-9a-f]{40}$"}
        instance:
          $ref: "#/components/schemas/NodesResponse.InstanceView"
          description: What the registry says of it
          type: object
        connection:
          $ref: "#/components/schemas/NodesResponse.Connection"
          description: How it was last reached
          type: object
    NodesResponse.StatusView:
      description: A status as number and word.
      type: object
      required: [value, name]
      properties:
        value:
          description: The contract's number
          type: integer
          format: int32
          minimum: 0
          maximum: 2
        name: {description: The contract's name, type: string}
    NonceResponse:
      description: "`GET /nonce` (protocol, section 5)."
      type: object
      required: [nonce]
      properties:
        nonce:
          description: Base64 of 16 random bytes; good for one request
          type: string
          pattern: "^[A-Za-z0-9+/]{22}==$"
        channels:
          description: Present if the node offers channels. It changes when the node restarts.
          type: string
    OfferedRecord:
      description: What the sender of a record for repair says of it.
      type: object
      required: [bucket, hash, updated_at_ms]
      properties:
        bucket:
          description: The bucket of its key
          type: integer
          format: int32
          minimum: 0
          maximum: 65535
        hash: {description: Its hash, type: string, pattern: "^[0-9a-f]{16}$"}
        updated_at_ms:
          description: When it was written, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
    Once:
      description: Identifies one attempt of a write or deletion. Legacy nodes ignore it.
      type: object
      required: [id, sent_at_ms]
      properties:
        id:
          description: Random, and the same in all attempts of the call
          type: string
          minLength: 1
          maxLength: 64
        sent_at_ms:
          description: The client's time before the first attempt, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
          maximum: 9007199254740991
        retry:
          description: Whether an earlier attempt may have reached a node
          type: boolean
          default: false
    OverviewResponse:
      description: "`GET /`: what this is and how to call it."
      type: object
      required: [service, version, auth_headers, endpoints]
      properties:
        service: {description: Its name, type: string}
        version: {description: Version of this build, type: string}
        auth_headers:
          $ref: "#/components/schemas/OverviewResponse.AuthHeaders"
          description: The headers that prove who is calling, by kind of caller
          type: object
        endpoints:
          description: The routes, each with what it is for
          type: array
          items: {$ref: "#/components/schemas/OverviewResponse.Endpoint"}
    OverviewResponse.AuthHeaders:
      description: Headers by kind of caller.
      type: object
      required: [app, peer]
      properties:
        app: {description: App of an app, type: array, items: {type: string}}
        peer: {description: Peer of another node, type: array, items: {type: string}}
    OverviewResponse.Endpoint:
      description: One route.
      type: object
      required: [method, path, caller, purpose]
      properties:
        method: {description: Method of the request, type: string}
        path: {description: Path of the route; what is in angle brackets varies, type: string}
        caller:
          description: "Who may call it: `anyone`, `app`, `peer`, `custodian` or `operator`"
          type: string
        purpose: {description: What it is for, type: string}
    Predecessor:
      description: The record that a node held under a key before it merged a delta.
      type: object
      required: [app_id, key, at_ms, mark, shown_ms]
      properties:
        app_id:
          description: The number of the app in decimal
          type: string
          pattern: "^(0|[1-9][0-9]{0,77})$"
        key: {description: "The key, any text", type: string}
        at_ms:
          description: The time of the record
          type: integer
          format: int64
        mark:
          description: A number that identifies the write that made it
          type: integer
          format: int64
        shown_ms:
          description: >-
            The node showed no later record of the key, up to the pushed one, to a read or a claim
          type: integer
          format: int64
        listed_after_ms:
          description: Of the records after this time, it showed only those in `shown`
          type: integer
          format: int64
        shown:
          description: Records that it showed
          type: array
          items: {$ref: "#/components/schemas/RecordStamp"}
    ProposalData:
      description: A proposal for a key.
      type: object
      required: [ballot, since, writes]
      properties:
        ballot:
          description: "The number of the proposal: a time and a number that is used once"
          type: string
          pattern: "^[0-9]{1,19}-[0-9a-f]{16}$"
        record:
          description: What is proposed; missing where there is nothing but what the stores have
          $ref: "#/components/schemas/StoredRecord"
        since:
          description: No write that took effect after this time is missing in `writes`
          type: integer
          format: int64
          minimum: 0
        writes:
          description: >-
            When each of the latest writes took effect, and what version it made, by its id
          type: object
          additionalProperties: {type: array, items: {}}
    PublicKeyRequest:
      description: "A signing key of the app. There is one under every name: nothing creates it."
      type: object
      required: [key]
      properties:
        key:
          description: "Name of the key: 1 to 2048 bytes in UTF-8, any characters"
          type: string
          minLength: 1
          maxLength: 2048
        algorithm:
          description: What the key signs with
          type: string
          enum: [secp256k1, p256, p384, ed25519, ml-dsa-65, ml-dsa-87]
          default: secp256k1
        policy: {$ref: "#/components/schemas/KeyPolicy", description: The key's policy}
        generation: {$ref: "#/components/schemas/Generation", description: 0 by default}
        default_generation:
          description: >-
            Without `generation`, says that the caller named none. An app that was enrolled after a
            rotation then gets 400 `generation_required`, and one that has retired generation 0
            gets 403 `generation_retired`
          type: boolean
        proof:
          description: Whether to add the cluster key's proof that this key belongs to the app
          type: boolean
        usage:
          description: Whether to add `budgets`. If the policy has any, that needs a majority
          type: boolean
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    PublicKeyResponse:
      description: The public half of a signing key; no route gives the other one.
      type: object
      required: [app_id, key, algorithm, public_key, bound]
      properties:
        app_id:
          description: The app, as the registry has it; up to 78 digits
          type: integer
          minimum: 0
        key: {description: As it was asked for, type: string}
        algorithm: {description: What the key signs with, type: string}
        public_key:
          description: >-
            Hex of the public key: an uncompressed point (SEC 1) of 65 bytes, or 97 for P-384;
            32 bytes for Ed25519, 1,952 for ML-DSA-65 and 2,592 for ML-DSA-87
          type: string
          anyOf:
            - pattern: "^([0-9a-f]{130}|[0-9a-f]{64})$"
            - pattern: "^([0-9a-f]{194}|[0-9a-f]{3904}|[0-9a-f]{5184})$"
        address:
          description: The Ethereum address; of secp256k1 only
          type: string
          pattern: "^0x[0-9a-f]{40}$"
        policy_hash:
          description: The hash of the key's policy; present only if the request had a policy
          type: string
          pattern: "^0x[0-9a-f]{64}$"
        generation: {$ref: "#/components/schemas/Generation", description: The key's generation}
        latest_generation: {$ref: "#/components/schemas/Generation", description: The newest one}
        policy: {$ref: "#/components/schemas/KeyPolicy", description: The policy in normal form}
        proof: {$ref: "#/components/schemas/KeyProof", description: Present on request}
        budgets:
          description: The state of each budget of the policy, by name; present on request
          type: object
          additionalProperties: {$ref: "#/components/schemas/BudgetUsage"}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    Reason:
      description: Why a node does not serve.
      type: string
      enum:
        - starting
        - chain_unreachable
        - tee_unreachable
        - not_registered
        - tee_key_mismatch
        - awaiting_bootstrap
        - awaiting_holder
        - awaiting_chain
        - awaiting_secret
        - hash_refused
        - secret_unavailable
        - secret_refused
        - peers_not_allowed
        - secret_lost
        - secret_rolled_back
        - secret_needs_consent
        - secret_wrong_origin
        - secret_unreadable
        - disk_stalled
        - journal_loading
        - journal_unusable
        - journal_needs_consent
        - journal_lost
        - journal_damaged
        - duplicate_node
        - awaiting_copy
        - awaiting_snapshot
        - awaiting_locks
        - snapshot_too_large
        - warming_up
        - clock_skew
        - registry_behind
        - lease_expired
        - drained
        - stopping
        - internal_error
    RecordsByApp:
      description: The records of each app, under its number in decimal.
      type: object
      propertyNames: {$ref: "#/components/schemas/AppIdKey"}
      additionalProperties: {type: array, items: {$ref: "#/components/schemas/StoredRecord"}}
    RepairRequest:
      description: >-
        Compares what two nodes store, or exchanges what differs.
        It has `digest`, or `ranges`, or `buckets` with `held`, or
        `data` with `offered`.
      type: object
      required: [type]
      properties:
        type: {description: "`repair`", type: string, const: repair}
        max_bytes:
          description: The most bytes of records in the response, unless it has only one record
          type: [integer, "null"]
          format: int64
          minimum: 1
        life:
          description: >-
            With `digest`: the incarnation of a sender that has not caught up yet; the answer then
            tells that of this node
          type: integer
          format: int64
          minimum: 1
        lives:
          description: The latest incarnation of each member that the sender knows of
          $ref: "#/components/schemas/CountersByWallet"
        in_debt: {description: True if the sender is known to lack data, type: boolean}
        digest:
          description: The sum of the hashes of all records of the sender, modulo 2^64
          type: [string, "null"]
          pattern: "^[0-9a-f]{16}$"
        ranges:
          description: Numbers of ranges that differ, of 256 buckets each
          type: array
          maxItems: 64
          items: {type: integer, format: int32}
        buckets:
          description: Numbers of buckets that differ
          type: array
          maxItems: 1024
          items: {type: integer, format: int32}
        held:
          description: The hashes of the sender's records in each of those buckets
          type: [array, object]
          items: {type: string}
        data:
          description: Records that the receiver lacks
          type: [object, "null"]
          propertyNames: {$ref: "#/components/schemas/AppIdKey"}
          additionalProperties: {type: array, items: {$ref: "#/components/schemas/StoredRecord"}}
        offered:
          description: What the sender says of each of those
          type: array
          items: {$ref: "#/components/schemas/OfferedRecord"}
        key_record_digest:
          description: From 2.0.0, the sum for its key records, which its `digest` omits; default 0
          type: string
          pattern: "^[0-9a-f]{16}$"
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    RepairResponse:
      description: >-
        The answer to a `repair`. To `digest`: `equal`, and where it is false, `ranges`; to
        `ranges`: `buckets`; to `buckets`: `data`, `offered`, `wanted`, `refused` and `whole`; to
        records: `rejected`.
      type: object
      required: [status]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        busy: {description: Another transfer is bringing records to this node, type: boolean}
        equal: {description: Whether the node holds the same as the sender, type: [boolean, "null"]}
        ranges:
          description: The sums of all 256 ranges
          type: [string, "null"]
          pattern: "^([0-9a-f]{16})*$"
        data:
          description: Records that the sender of the request lacks
          $ref: "#/components/schemas/RecordsByApp"
        offered:
          description: What the node says of each of those
          type: array
          items: {$ref: "#/components/schemas/OfferedRecord"}
        wanted:
          description: The hashes of the sender's records that the node lacks
          type: string
          pattern: "^([0-9a-f]{16})*$"
        refused:
          description: How many more it lacks, and does not accept now
          type: integer
          minimum: 0
        whole:
          description: Of how many of the buckets that is all; the rest is asked for again
          type: integer
          minimum: 0
        life:
          description: The incarnation of this node that was compared; where the sender told its own
          type: integer
          format: int64
          minimum: 1
        lives:
          description: The latest incarnation of each member that this node knows of
          $ref: "#/components/schemas/CountersByWallet"
        in_debt: {description: True if the sender is known to lack data, type: boolean}
        vouches: {description: Whether this node has caught up, type: boolean}
        buckets:
          description: The sums of the 256 buckets of each range that was asked for
          type: [array, object]
          items: {type: string}
        rejected:
          description: How many of the records that came were refused
          type: [integer, "null"]
          format: int64
          minimum: 0
        with_key_records: {description: Key records are compared, type: boolean}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    CandidateHash:
      description: The keccak256 of the master secret that a rotation proposes.
      type: string
      pattern: "^0x[0-9a-f]{64}$"
    OutageRequest:
      description: >-
        Asks whether the receiver can read the chain. In its grace period, a node answers only this
        request and `read`.
      type: object
      required: [type, challenge]
      properties:
        type: {description: "`outage`", type: string, const: outage}
        challenge: {description: Random text that the response repeats, type: string}
        with_records: {description: Asks for a summary of the receiver's records, type: boolean}
        sender_wallet: {description: The sender, $ref: "#/components/schemas/WalletKey"}
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    OutageResponse:
      description: Whether the receiver can read the chain.
      type: object
      required: [status, challenge, reads_fail, read_age_ms]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        challenge: {description: That of the request, type: string}
        reads_fail: {description: Whether its latest reading failed or is overdue, type: boolean}
        read_age_ms:
          description: How long ago its last successful reading began
          type: integer
          format: int64
          minimum: 0
        registry_digest:
          description: A digest of the members and the secret's hash at that reading
          type: string
        permissions_digest:
          description: A digest of the permissions of apps that it would accept in an outage
          type: string
        records_digest:
          description: For `with_records`, a digest of its records without markers and notes of use
          type: string
        records_complete:
          description: For `with_records`, whether it has caught up and has stored all that it accepted
          type: boolean
        renewal_age_ms:
          description: How long ago its last renewal of those permissions began
          type: integer
          format: int64
          minimum: 0
        withdrawal_age_ms:
          description: How long ago it last found a permission revoked or changed; missing if never
          type: integer
          format: int64
          minimum: 0
        bound:
          $ref: "#/components/schemas/BoundAnswer"
          description: What the message belongs to.
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    OriginRecord:
      description: >-
        Proves which enclave image generated the newest generation of a secret. Anyone with an
        enclave can write a valid record, so a verifier must compare the document's image.
      type: object
      required:
        [chain_id, kms_registry, master_secret_hash, generation, previous_hash, signature, attestation]
      properties:
        chain_id: {description: The id of the chain, type: integer}
        kms_registry: {description: "The address of `KMSRegistry`", type: string}
        master_secret_hash: {description: The hash of the secret up to this generation, type: string}
        generation: {description: The generation, type: integer, format: int32, minimum: 0, maximum: 63}
        previous_hash:
          description: The hash of the secret that the generation extends; null for generation 0
          type: [string, "null"]
        signature:
          description: >-
            The EIP-191 signature, by the document's `eth_addr`, of
            `NovaKMS:SecretOrigin:<chain_id>:<kms_registry>:<master_secret_hash>:<generation>:<previous_hash>`.
            Hex is in lower case with `0x`, and a missing previous hash is written as `none`
          type: string
        attestation:
          description: >-
            The generating enclave's attestation document, in Base64. Its certificates are checked
            at the document's own time
          type: string
    OriginRequest:
      description: >-
        Asks for the origin records of the master secret.
      type: object
      required: [type]
      properties:
        type: {description: "`secret_origin`", type: string, const: secret_origin}
        sender_wallet: {description: The sender, $ref: "#/components/schemas/WalletKey"}
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    OriginResponse:
      description: The origin records that the responder has.
      type: object
      required: [status]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        origin_records:
          description: The records, the newest first; absent if there are none
          type: array
          items: {$ref: "#/components/schemas/OriginRecord"}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    CallersRequest:
      description: >-
        Names the app instances that called recently, so that the receiver reads their permissions
        before an outage. A page has up to 500.
      type: object
      required: [type, idle_ms]
      properties:
        type: {description: "`callers`", type: string, const: callers}
        idle_ms: {$ref: "#/components/schemas/IdleTimes", description: The sender's callers}
        page: {description: "The page's number; 0 if it is missing", type: integer, minimum: 0, maximum: 19}
        more: {description: "Whether a further page exists", type: boolean}
        sender_wallet: {description: The sender, $ref: "#/components/schemas/WalletKey"}
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    CallersResponse:
      description: The app instances that the receiver knows to have called recently.
      type: object
      required: [status, idle_ms]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        idle_ms: {$ref: "#/components/schemas/IdleTimes", description: The receiver's callers}
        page: {description: "The page's number; 0 if it is missing", type: integer, minimum: 0, maximum: 19}
        more: {description: "Whether a further page exists", type: boolean}
        bound:
          $ref: "#/components/schemas/BoundAnswer"
          description: What the message belongs to.
    IdleTimes:
      description: For each instance's wallet, the milliseconds since its last call at any member.
      type: object
      maxProperties: 500
      additionalProperties: {type: integer, format: int64, minimum: 0}
    RotationRequest:
      description: >-
        One step of a rotation of the master secret.
      type: object
      required: [type, action]
      properties:
        type: {description: "`rotation`", type: string, const: rotation}
        sender_wallet: {description: The sender, $ref: "#/components/schemas/WalletKey"}
        action:
          description: >-
            `status` changes nothing. `hold` makes the receiver fetch the candidate from the sender.
            `confirm` marks it as prepared. `cancel` cancels it
          type: string
          enum: [status, hold, confirm, cancel]
        candidate:
          $ref: "#/components/schemas/CandidateHash"
          description: Required for `hold` and `confirm`, and optional for `cancel`
        recipients:
          description: For `hold`, all members that receive the candidate
          type: array
          items: {$ref: "#/components/schemas/WalletKey"}
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    RotationResponse:
      description: The receiver's part in a rotation, after the requested step.
      type: object
      required: [status, custodians]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        custodians: {description: Identifies the receiver's custodians, type: string}
        candidate:
          $ref: "#/components/schemas/CandidateHash"
          description: The candidate that the receiver holds
        state: {description: The state of that candidate, type: string, enum: [held, prepared]}
        refused:
          description: Why the receiver did not take the step
          type: string
          enum:
            - other_candidate
            - unknown_candidate
            - cancelled
            - members_differ
            - handover_refused
            - handover_failed
            - not_stored
        post_quantum:
          description: The receiver's `KMS_POST_QUANTUM`
          type: string
          enum: [prefer, require]
        apps_without_channel:
          description: The ids of the apps that called the receiver in envelopes within 25 hours
          type: array
          items: {type: string}
        wallets_without_channel:
          description: The wallets that made those calls, by app id, and at most 1,000 in all
          type: object
          additionalProperties:
            type: array
            items: {type: string}
        missing_bytes:
          description: With `not_stored`, the disk space that the receiver lacks for its journal's rewrite
          type: integer
          format: int64
        bound:
          $ref: "#/components/schemas/BoundAnswer"
          description: What the message belongs to.
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    NotServedReason:
      description: >-
        Of some `service_unavailable`, after which nothing has changed. `chain_unreachable`: the
        node is in its grace period, and a majority of the members can't read the chain.
        `stale_block`: the node's newest block is too old to decide on a budget, so another node
        may serve the request. Clients ignore other values.
      type: string
      examples: [chain_unreachable, stale_block]
    SealedErrorBody:
      description: >-
        An error to a caller that may be known (protocol, section 6). One without `sealed` is a
        hint, as it may not come from the node.
      type: object
      required: [code, message]
      properties:
        code: {description: One word that programs can act on, type: string}
        message:
          description: >-
            What was wrong and what to do, for the reader; never a secret, never the text of a
            foreign exception
          type: string
        budget: {description: "Of `budget_exceeded`: the budget that lacks room", type: string}
        remaining: {$ref: "#/components/schemas/Amount", description: What that budget has left}
        retry_after_seconds:
          description: "Of `budget_exceeded`: when the amount fits; missing if it never can"
          type: integer
          format: int64
          minimum: 1
        reason: {$ref: "#/components/schemas/NotServedReason", description: Why it was not served}
        version: {description: "Of a `conflict` with a value: its `version`", type: string}
        updated_at_ms:
          description: "Of a `conflict` with a value: when it was written, in Unix milliseconds"
          type: integer
          format: int64
          minimum: 0
        sealed:
          anyOf:
            - {$ref: "#/components/schemas/NodeEnvelope"}
            - {$ref: "#/components/schemas/ChannelBody"}
          description: Present if the registry knows the caller.
          x-sealed-schema: {$ref: "#/components/schemas/SealedRefusal"}
    SealedRefusal:
      description: The sealed twin of a refusal.
      type: object
      required: [code, message, bound]
      properties:
        code: {description: One word that programs can act on, type: string}
        message:
          description: >-
            What was wrong and what to do, for the reader; never a secret, never the text of a
            foreign exception
          type: string
        budget: {description: "Of `budget_exceeded`: the budget that lacks room", type: string}
        remaining: {$ref: "#/components/schemas/Amount", description: What that budget has left}
        retry_after_seconds:
          description: "Of `budget_exceeded`: when the amount fits; missing if it never can"
          type: integer
          format: int64
          minimum: 1
        reason: {$ref: "#/components/schemas/NotServedReason", description: Why it was not served}
        version: {description: "Of a `conflict` with a value: its `version`", type: string}
        updated_at_ms:
          description: "Of a `conflict` with a value: when it was written, in Unix milliseconds"
          type: integer
          format: int64
          minimum: 0
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    HybridKey:
      description: A public key of MLKEM1024-P384, 1,665 bytes in Base64url without padding.
      type: string
      pattern: "^[A-Za-z0-9_-]{2220}$"
    HybridBox:
      description: A message of HPKE (protocol, section 21), in Base64url without padding.
      type: object
      required: [enc, ciphertext]
      properties:
        enc: {description: The encapsulation, type: string, pattern: "^[A-Za-z0-9_-]{2220}$"}
        ciphertext:
          description: The secret or share, and a tag of 16 bytes
          type: string
          pattern: "^[A-Za-z0-9_-]{64,2752}$"
    ShareKey:
      description: The key with which a node's process receives shares.
      type: object
      required: [hybrid_pubkey, signature]
      properties:
        hybrid_pubkey: {$ref: "#/components/schemas/HybridKey", description: The key}
        signature:
          description: The wallet's EIP-191 signature of that key (protocol, section 21)
          type: string
          pattern: "^0x[0-9a-f]{130}$"
    SealedSecret:
      description: A sealed master secret.
      type: object
      required: [ephemeral_pubkey, nonce, encrypted_data]
      properties:
        ephemeral_pubkey:
          description: A P-384 key that was made for this one sealing
          type: string
          pattern: "^[0-9a-f]{240}$"
        nonce: {description: "12 bytes", type: string, pattern: "^[0-9a-f]{24}$"}
        encrypted_data:
          description: "32 bytes of AES-256-GCM ciphertext for each generation, and the tag"
          type: string
          pattern: "^([0-9a-f]{64}){1,64}[0-9a-f]{32}$"
    SealedShare:
      description: A custodian's sealed share.
      type: object
      required: [ephemeral_pubkey, nonce, encrypted_data]
      properties:
        ephemeral_pubkey:
          description: A P-384 key that was made for this one sealing
          type: string
          pattern: "^[0-9a-f]{240}$"
        nonce: {description: "12 bytes", type: string, pattern: "^[0-9a-f]{24}$"}
        encrypted_data:
          description: "32 bytes of AES-256-GCM ciphertext, and the tag"
          type: string
          pattern: "^[0-9a-f]{96}$"
    ServerHealth:
      description: >-
        What MicroProfile Health answers in place of this application where the server puts it on
        the same port.
      type: object
      required: [status, checks]
      properties:
        status: {description: "`UP` or `DOWN`", type: string, pattern: "^(UP|DOWN)$"}
        checks:
          description: What was checked
          type: array
          items: {$ref: "#/components/schemas/ServerHealth.Check"}
    ServerHealth.Check:
      description: A check.
      type: object
      required: [name, status]
      properties:
        name: {description: Name of the check, type: string}
        status: {description: "`UP` or `DOWN`", type: string, pattern: "^(UP|DOWN)$"}
        data: {description: What was seen, type: object, additionalProperties: {type: string}}
    ShareOffer:
      description: A share of the master secret, offered by its custodian.
      type: object
      required: [type, purpose, custody_file, index, hybrid_share, at_ms]
      properties:
        type: {description: "`custody_share`", type: string, const: custody_share}
        index:
          description: Index of the share in the file
          type: integer
          format: int32
          minimum: 1
          maximum: 255
        hybrid_share:
          $ref: "#/components/schemas/HybridBox"
          description: The share, sealed for the key of `GET /custody/key`
        purpose:
          description: "`recover` the secret, or `rehearse` that"
          type: string
          enum: [recover, rehearse]
        custody_file:
          $ref: "#/components/schemas/CustodyFile"
          description: The file that the share is of
          type: object
        origin_records:
          description: The records that the custodian's copy has, the newest first
          type: array
          items: {$ref: "#/components/schemas/OriginRecord"}
        at_ms:
          description: >-
            When it was sent, in Unix milliseconds; as near to the node's clock as the time of a
            proof
          type: integer
          format: int64
    ShareVerdict:
      description: What became of the share.
      type: object
      required: [result, custodian, given, needed]
      properties:
        result:
          description: >-
            `counted`: more are needed; `recovered`: the node has the secret again; `rehearsed`: the
            shares make the secret that the node has; `of_another_secret`: they make another one
          type: string
          enum: [counted, recovered, rehearsed, of_another_secret]
        custodian: {description: The giver's name in the file, type: string}
        given:
          description: How many shares of that file were given for this purpose
          type: integer
          format: int32
          minimum: 1
        needed: {description: How many make the secret, type: integer, format: int32, minimum: 2}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: The offer that this answers.}
    SignRequest:
      description: >-
        Something to sign: one of `message`, `message_base64`, `digest`, `typed_data`,
        `transaction` and `authorization`.
      type: object
      required: [key]
      properties:
        key:
          description: "Name of the key: 1 to 2048 bytes in UTF-8, any characters"
          type: string
          minLength: 1
          maxLength: 2048
        algorithm:
          description: What the key signs with
          type: string
          enum: [secp256k1, p256, p384, ed25519, ml-dsa-65, ml-dsa-87]
          default: secp256k1
        message:
          description: >-
            A text. secp256k1 signs it as `personal_sign` does (EIP-191), P-256 its SHA-256, P-384
            its SHA-384, and Ed25519 and ML-DSA (pure, with an empty context) the text itself
          type: string
        message_base64:
          description: The same, of bytes in Base64
          type: string
          format: binary
          pattern: "^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$"
        digest:
          description: >-
            Hex of a hash that is signed as it is: 32 bytes, or 48 for P-384. For ML-DSA, the 64
            bytes of the external mu (FIPS 204). Not for Ed25519
          type: string
          anyOf:
            - pattern: "^(0[xX])?[0-9a-fA-F]{64}$"
            - pattern: "^(0[xX])?([0-9a-fA-F]{96}|[0-9a-fA-F]{128})$"
        typed_data:
          description: >-
            Typed data of EIP-712 for secp256k1: `types`, `primaryType`, `domain` and `message`.
            Null domain members, and message members that their type does not list, are ignored
          type: object
        transaction:
          description: >-
            A transaction for secp256k1: `chain_id`, `nonce`, `gas_limit`, and either `gas_price`
            or `max_fee_per_gas` and `max_priority_fee_per_gas`; optionally `to`, `value`, `data`,
            `access_list`, `authorization_list`, `type` (0, 1, 2 or 4) and `from`. The field names
            of `eth_signTransaction` are accepted as well
          type: object
        authorization:
          description: "An EIP-7702 authorization for secp256k1: `chainId`, `address` and `nonce`"
          type: object
        policy: {$ref: "#/components/schemas/KeyPolicy", description: The key's policy}
        generation: {$ref: "#/components/schemas/Generation", description: 0 by default}
        default_generation:
          description: >-
            Without `generation`, says that the caller named none. An app that was enrolled after a
            rotation then gets 400 `generation_required`
          type: boolean
        attestation:
          $ref: "#/components/schemas/CallerAttestation"
          description: The proof of the image that the caller runs
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    SignResponse:
      description: A signature.
      type: object
      required: [app_id, key, algorithm, signature, bound]
      properties:
        app_id:
          description: The app, as the registry has it; up to 78 digits
          type: integer
          minimum: 0
        key: {description: As it was asked for, type: string}
        algorithm: {description: What the key signs with, type: string}
        digest:
          description: Hex of the digest that was signed; absent if Ed25519 or ML-DSA signed a message
          type: string
          anyOf:
            - pattern: "^[0-9a-f]{64}$"
            - pattern: "^([0-9a-f]{96}|[0-9a-f]{128})$"
        signature:
          description: >-
            Of secp256k1 r, s (in the lower half) and v (27 or 28), 65 bytes; of P-256 and P-384
            DER; of Ed25519 64 bytes; of ML-DSA-65 3,309 bytes, and of ML-DSA-87 4,627
          type: string
          pattern: "^0x([0-9a-f]{2})+$"
        raw_transaction:
          description: The signed transaction, for `eth_sendRawTransaction`
          type: string
          pattern: "^0x([0-9a-f]{2})+$"
        transaction_hash:
          description: The transaction's hash on the chain
          type: string
          pattern: "^0x[0-9a-f]{64}$"
        authorization:
          description: >-
            The signed authorization as an entry of `authorizationList`: `chainId`, `address`,
            `nonce`, `yParity`, `r` and `s`, all in hex with `0x`
          type: object
          additionalProperties: {type: string, pattern: "^0x[0-9a-f]+$"}
        charged:
          description: >-
            What was charged to each budget, without amounts of zero. Present if the rule that
            allowed the signature has a `charge`
          type: object
          additionalProperties: {$ref: "#/components/schemas/Amount"}
        policy_hash:
          description: The hash of the key's policy; present only if the request had a policy
          type: string
          pattern: "^0x[0-9a-f]{64}$"
        generation: {$ref: "#/components/schemas/Generation", description: The key's generation}
        latest_generation: {$ref: "#/components/schemas/Generation", description: The newest one}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
    SnapshotPageRequest:
      description: >-
        Asks for a page of all records.
      type: object
      required: [type]
      properties:
        type: {description: "`snapshot_page`", type: string, const: snapshot_page}
        max_bytes:
          description: The most bytes of records in the response, unless it has only one record
          type: [integer, "null"]
          format: int64
          minimum: 1
        no_records: {description: Asks only for the state of the source, type: boolean}
        life:
          description: The sender's incarnation; the answer then tells that of this node
          type: integer
          format: int64
          minimum: 1
        lives:
          description: The latest incarnation of each member that the sender knows of
          $ref: "#/components/schemas/CountersByWallet"
        sender_wallet:
          description: The sender's own wallet
          type: [string, "null"]
          pattern: "^(0[xX])?[0-9a-fA-F]{40}$"
        cursor:
          description: Null at first, then `next_cursor` of the answer before
          type: [string, "null"]
        limit:
          description: How many records at most
          type: [integer, "null"]
          format: int32
          minimum: 1
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    SnapshotPageResponse:
      description: A page of all records.
      type: object
      required: [status, data, next_cursor, epoch]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        epoch:
          description: Which incarnation of this node's memory they are of
          type: string
          format: uuid
        heard: {description: The last known position of the sender's journal, type: string}
        life:
          description: The incarnation of this node that has them; where the sender told its own
          type: integer
          format: int64
          minimum: 1
        lives:
          description: The latest incarnation of each member that this node knows of
          $ref: "#/components/schemas/CountersByWallet"
        in_debt: {description: True if the sender is known to lack data, type: boolean}
        vouches: {description: Whether this node has caught up, type: boolean}
        data:
          description: The records of each app, under its number in decimal
          $ref: "#/components/schemas/RecordsByApp"
        no_records: {description: The page is empty because the request asked so, type: boolean}
        next_cursor:
          description: Where the next page begins; null on the last one
          type: [string, "null"]
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    SnapshotRequest:
      description: Asks for all records at once.
      type: object
      required: [type]
      properties:
        type: {description: "`snapshot_request`", type: string, const: snapshot_request}
        sender_wallet:
          description: The sender's own wallet
          type: [string, "null"]
          pattern: "^(0[xX])?[0-9a-fA-F]{40}$"
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    SnapshotResponse:
      description: All records.
      type: object
      required: [status, data]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        data:
          description: The records of each app, under its number in decimal
          $ref: "#/components/schemas/RecordsByApp"
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    Verdict:
      description: What apps get from a node now.
      type: object
      required: [service, headline, keys, reads, writes, caution]
      properties:
        service:
          description: Whether all, some or none of the kinds of request are served
          type: string
          enum: [full, limited, none]
        headline: {description: The verdict in one or two words, type: string}
        keys: {$ref: "#/components/schemas/Verdict.Outcome", description: Keys and signatures}
        reads: {$ref: "#/components/schemas/Verdict.Outcome", description: Default reads and lists}
        writes: {$ref: "#/components/schemas/Verdict.Outcome", description: Writes}
        conditional_writes:
          $ref: "#/components/schemas/Verdict.Outcome"
          description: Writes with a condition or an id. Since 3.0.0
        payments:
          $ref: "#/components/schemas/Verdict.Outcome"
          description: Signatures that charge a budget. Since 3.0.0
        locks:
          $ref: "#/components/schemas/Verdict.Outcome"
          description: Storing a lock, without its confirmation by every member. Since 3.0.0
        caution:
          description: A risk that the outcomes do not show, such as that of a restart
          type: [string, "null"]
    Verdict.Outcome:
      description: Whether one kind of request is served, and why not.
      type: object
      required: [served, code, why]
      properties:
        served: {description: Whether it is, type: boolean}
        partial:
          description: >-
            Whether only some such requests fail: writes that need room in a full store, which is
            not `served`, or reads of absent keys, while others are. Since 3.0.0
          type: boolean
        summary: {description: The outcome in a few words. Since 3.0.0, type: string}
        code:
          description: The reason of a closed gate, the code of a finding, or another cause
          type: [string, "null"]
        why: {description: The cause in words, type: [string, "null"]}
    Finding:
      description: Something that needs an operator's attention. Its texts are for people.
      type: object
      required: [code, severity, summary, consequence, next_step]
      properties:
        code: {description: The kind of finding. Later releases may add kinds, type: string}
        severity:
          description: Whether requests fail, data is missing or keys are exposed now, or may be later
          type: string
          enum: [critical, warning]
        summary: {description: What is wrong, type: string}
        consequence: {description: What fails or will fail, type: string}
        next_step: {description: What the operator should do, type: string}
    StatusResponse:
      description: >-
        `GET /status` (protocol, section 6). What is not known is null. Times are ISO 8601 in UTC.
      type: object
      required: [node, cluster, chain, last_tick, data_store]
      properties:
        process:
          description: The response to `challenge`, if the node has verified the master secret
          type: object
          required: [id, mac]
          properties:
            id: {description: "Random, and new with each start", type: string}
            mac:
              description: >-
                HMAC of `NovaKMS:Process:WALLET:CHALLENGE:ID` under the sync key, made like that of
                `holder`
              type: string
        log:
          description: Whether this node's logs are being written
          type: object
          required: [audit, general]
          properties:
            audit: {$ref: "#/components/schemas/StatusResponse.AuditLogView", description: Audit events}
            general: {$ref: "#/components/schemas/StatusResponse.LogView", description: Other lines}
        node:
          $ref: "#/components/schemas/StatusResponse.NodeView"
          description: This node
          type: object
        cluster:
          $ref: "#/components/schemas/StatusResponse.ClusterView"
          description: The cluster as this node sees it
          type: object
        chain:
          $ref: "#/components/schemas/StatusResponse.ChainView"
          description: The chain as this node last read it
          type: object
        last_tick:
          description: The latest tick that came to an end
          anyOf: [{$ref: "#/components/schemas/StatusResponse.TickView"}, {type: "null"}]
        data_store:
          $ref: "#/components/schemas/StatusResponse.DataStoreView"
          description: What this node stores
          type: object
    StatusResponse.AttestationView:
      description: What a node runs and allows.
      type: object
      required: [policy, measurement, problem, allowed_measurements, allowed_signer]
      properties:
        policy:
          description: >-
            `require` where the master secret goes only to nodes that prove that they run an allowed
            image, and comes only from such; else `observe`
          type: string
          pattern: "^(observe|require)$"
        measurement:
          description: >-
            PCR 0, 1 and 2 of the image that it runs, in hex; null outside an enclave, and until its
            TEE has proven it
          type: [string, "null"]
        problem: {description: Why its TEE proves nothing, type: [string, "null"]}
        allowed_measurements:
          description: The images that are allowed beside its own
          type: array
          items: {type: string}
        allowed_signer:
          description: PCR 8 of all images that are allowed by their signer
          type: [string, "null"]
        predecessors:
          description: The images that may give the master secret, but never receive it
          type: array
          items: {type: string}
        refused_measurements:
          description: The images that may do neither
          type: array
          items: {type: string}
        trust:
          description: "`KMS_TRUST`, as the node reports it"
          type: string
          enum: [default, strict]
        legacy_handover:
          description: Always false. Release 2.0.0 requires the field
          type: boolean
        secret_access:
          description: >-
            Who can obtain the master secret, in one line for people. It considers this node's
            settings, and the members that say that they serve with weaker ones
          type: string
        custodian_group:
          description: A fingerprint of the custodians' public keys; null without custodians
          type: [string, "null"]
    StatusResponse.ChainView:
      description: The chain.
      type: object
      required: [block, block_time, read_at, age_ms]
      properties:
        block:
          description: The height that membership was last read at
          type: [integer, "null"]
          format: int64
          minimum: 0
        block_time:
          description: When its maker made that block
          type: [string, "null"]
          format: date-time
        read_at: {description: When this node read it, type: [string, "null"], format: date-time}
        age_ms: {description: How long ago that is, type: [integer, "null"], format: int64}
    StatusResponse.ClusterView:
      description: The cluster.
      type: object
      required:
        - kms_app_id
        - registry_address
        - app_registry_address
        - total_instances
        - rejected_instances
        - unusable_members
        - peers_seen
        - round_trip_ms
        - lives
        - attestations
        - majority
        - unreachable_members
        - membership
      properties:
        majority: {$ref: "#/components/schemas/MajorityView", description: Whether a majority is reachable}
        unreachable_members:
          description: >-
            The registered members that do not respond to this node. Start them, or remove their
            records from the registry
          type: array
          items: {$ref: "#/components/schemas/UnreachableMember"}
        membership: {$ref: "#/components/schemas/MembershipView", description: The current membership}
        kms_app_id: {description: Its app, type: integer, minimum: 0}
        registry_address: {description: "`KMSRegistry`", type: string, pattern: "^0x[0-9a-f]{40}$"}
        app_registry_address:
          description: "`NovaAppRegistry`"
          type: string
          pattern: "^0x[0-9a-f]{40}$"
        total_instances:
          description: The members that the registry vouches for, this node included
          type: integer
          format: int32
          minimum: 0
        rejected_instances:
          description: Listed instances that are none
          type: integer
          format: int32
          minimum: 0
        unusable_members:
          description: >-
            Members that count and that nothing can be sent to by their record in the registry, with
            the reason; the first of them
          type: object
          propertyNames: {$ref: "#/components/schemas/WalletKey"}
          additionalProperties: {type: string}
        round_trip_ms:
          description: >-
            The round-trip time to each member that answers, for up to 256 members. It is the
            shortest of the latest four status requests, without the set-up of their connections
          type: object
          propertyNames: {$ref: "#/components/schemas/WalletKey"}
          additionalProperties: {type: integer, format: int64, minimum: 0}
        peers_seen:
          description: >-
            The members whose status came when they were last asked for it; null where there are too
            many to list
          type: [array, "null"]
          items: {type: string}
        lives:
          description: >-
            The latest incarnation that this node knows of, of each other member; null where there
            are too many to list
          type: [object, "null"]
          propertyNames: {$ref: "#/components/schemas/WalletKey"}
          additionalProperties: {type: integer, format: int64}
        attestations:
          description: >-
            What other members proved of their program when the master secret last went from or to
            them; the first of them
          type: object
          propertyNames: {$ref: "#/components/schemas/WalletKey"}
          additionalProperties: {$ref: "#/components/schemas/StatusResponse.ProofView"}
    StatusResponse.DataStoreView:
      description: What is stored.
      type: object
      required: [namespaces, total_keys, total_bytes]
      properties:
        namespaces:
          description: Apps that have anything here
          type: integer
          format: int64
          minimum: 0
        total_keys:
          description: Their values; one that expired counts until the next tick
          type: integer
          format: int64
          minimum: 0
        total_bytes:
          description: The bytes of all records, including ledgers and the node's notes of the keys' use
          type: integer
          format: int64
          minimum: 0
    StatusResponse.AuditLogView:
      description: The audit log.
      type: object
      required: [failing, lost_lines]
      properties:
        failing: {description: "Whether it is blocked, or its latest write failed", type: boolean}
        lost_lines:
          description: Lines that were dropped or could not be written since the start
          type: integer
          format: int64
          minimum: 0
        refuses_apps:
          description: Whether apps get 503, because it is failing and `KMS_AUDIT_REQUIRED` is set
          type: boolean
        run_sha256:
          description: The SHA-256 of the `run` in this node's present events, in hexadecimal
          type: string
        seq:
          description: The number of this run's latest event, whether it was written or lost
          type: integer
          format: int64
          minimum: 0
        left_out:
          description: Refusals of unregistered callers that got no event since the start
          type: integer
          format: int64
          minimum: 0
    StatusResponse.LogView:
      description: The output of one log.
      type: object
      required: [failing, lost_lines]
      properties:
        failing: {description: "Whether it is blocked, or its latest write failed", type: boolean}
        lost_lines:
          description: Lines that were dropped or could not be written since the start
          type: integer
          format: int64
          minimum: 0
    StatusResponse.NodeView:
      description: This node.
      type: object
      required:
        - tee_wallet
        - tee_pubkey
        - node_url
        - is_operator
        - service_available
        - takes_writes
        - reason
        - reason_detail
        - since
        - lease_left_ms
        - master_secret
        - master_secret_initialized
        - attestation
        - version
        - boot_epoch
        - life
        - vouches
        - awaited_members
        - protocol
      properties:
        tee_wallet: {description: Its wallet, type: [string, "null"], pattern: "^0x[0-9a-f]{40}$"}
        tee_pubkey:
          description: Its key for envelopes
          type: [string, "null"]
          pattern: "^[0-9a-f]{240}$"
        node_url: {description: Where it listens, type: [string, "null"]}
        is_operator: {description: Whether the registry vouches for it, type: boolean}
        url_problem:
          description: Why the registered URL does not lead to this process, if that is known
          type: [string, "null"]
        findings:
          description: What needs attention at this node, critical findings first
          type: array
          items: {$ref: "#/components/schemas/Finding"}
        verdict: {$ref: "#/components/schemas/Verdict", description: What apps get here. Since 2.0.0}
        backup_age_ms:
          description: >-
            The time since its last complete backup; null if it has made none since its start, in an
            enclave, and with KMS_CONSOLE=false
          type: [integer, "null"]
          format: int64
          minimum: 0
        starting:
          description: >-
            Whether this process is in an ordinary step of its start: it has yet to open or to catch
            up for the first time, reports no fault, and has spent less than 15 minutes in this step
          type: boolean
        grace_cause:
          description: Why the chain can't be read; null outside the grace period
          type: [string, "null"]
        data_problem:
          description: What to do, while the data of a lost journal is missing
          type: [string, "null"]
        service_available: {description: Whether the gate is open, type: boolean}
        takes_writes:
          description: >-
            Whether it stores what apps write: not while it is closed, while the disk of its journal
            is full, stalled or failed, or while it reaches too few members for its write concern
          type: boolean
        reason:
          description: Why the gate is closed
          anyOf: [{$ref: "#/components/schemas/Reason"}, {type: "null"}]
        reason_detail: {description: What exactly was seen, type: [string, "null"]}
        since:
          description: Since when the gate is open, or closed for this reason
          type: string
          format: date-time
        lease_left_ms:
          description: When an open gate closes unless a tick renews it
          type: [integer, "null"]
          format: int64
          minimum: 0
        grace_left_ms:
          description: >-
            The rest of the grace period, in which the node serves keys and stored values without
            the chain; null at other times
          type: [integer, "null"]
          format: int64
          minimum: 0
        master_secret:
          $ref: "#/components/schemas/StatusResponse.SecretView"
          description: Where the master secret came from
          type: object
        master_secret_initialized: {description: Whether there is one, type: boolean}
        journal_state:
          description: Whether the journal takes records. `full` means that its disk is full
          type: string
          enum: ["off", not_open, open, full, no_segment, failed]
        journal_rewrite:
          description: Whether the journal has been rewritten after the last rotation; null without one
          type: [string, "null"]
          enum: [complete, rewriting, unread, unknown, null]
        attestation:
          $ref: "#/components/schemas/StatusResponse.AttestationView"
          description: What it runs, and which other images may have the master secret
          type: object
        version: {description: Version of this build, type: string}
        boot_epoch: {description: Changes with each start of this node, type: string, format: uuid}
        life:
          description: >-
            The number of its incarnation, which grows with each start and whenever it forgets its
            data: the time at which it began, in Unix milliseconds, or more
          type: integer
          format: int64
          minimum: 1
        vouches:
          description: >-
            Whether it has caught up, so that it holds everything that a majority can have
            acknowledged: only a majority of such members makes a 404
          type: boolean
        awaited_members:
          description: The wallets of the members that it waits for before it has caught up
          type: array
          items: {type: string}
        counts_in:
          description: >-
            The fields of `verdict` in whose majorities it counts now, of `reads`,
            `conditional_writes`, `payments` and `locks`. Since 3.0.0
          type: array
          items: {type: string}
        write_concern:
          description: Its `KMS_WRITE_CONCERN`. Since 3.0.0
          type: string
        awaits_claims:
          description: >-
            Whether it has yet to copy the other members' claims. If another member stops
            meanwhile, conditional writes and reads may fail
          type: boolean
        protocol:
          description: The optional features that it has
          type: array
          items: {type: string}
        protocol_number: {description: Its protocol number between nodes, type: integer, minimum: 2}
    StatusResponse.ProofView:
      description: What a member proved of the program that it runs.
      type: object
      required: [result, detail, measurement, checked_at_ms]
      properties:
        result:
          description: "`allowed`, `missing`, `invalid`, `not_allowed` or `unknown`"
          type: string
          enum: [ALLOWED, MISSING, INVALID, NOT_ALLOWED, UNKNOWN]
        detail: {description: Why it is not allowed, type: [string, "null"]}
        measurement: {description: "PCR 0, 1 and 2 of its image, in hex", type: [string, "null"]}
        checked_at_ms:
          description: When, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
    StatusResponse.SecretView:
      description: The master secret.
      type: object
      required: [state, synced_from, synced_from_wallet]
      properties:
        state:
          description: "`uninitialized`, `generated`, `seeded` or `synced`"
          type: string
          enum: [uninitialized, generated, seeded, synced, recovered]
        holding:
          description: >-
            `verified` or `unverified`: it has a secret, which the chain confirms or not. `earlier`:
            it has none, but its data directory or its operator shows that there was one.
            `unreadable`: it can't read its files. Only `none` lets another member generate a secret.
          type: string
          enum: [verified, unverified, earlier, unreadable, none, unknown]
        served:
          description: The hash of the secret that it served last, also before a restart
          type: [string, "null"]
        origin:
          description: "`KMS_SECRET_ORIGIN`, or else the hash of that secret's generation 0"
          type: [string, "null"]
        origin_pinned: {description: Whether `KMS_SECRET_ORIGIN` is set, type: boolean}
        replaced:
          description: >-
            The hash, or its first digits, of a secret that an unrelated one has replaced without an
            operator's consent since the node started
          type: [string, "null"]
        chosen:
          description: The argument of `use_secret`, while it is in effect
          type: [string, "null"]
        generation:
          description: The newest generation; null until a secret is verified
          type: [integer, "null"]
          minimum: 0
          maximum: 63
        rotation:
          description: The rotation that this node takes part in, if any
          type: [object, "null"]
          required: [state, generation, hash, since]
          properties:
            state:
              description: >-
                `held`: the node has the new secret. `prepared`: it offers the new hash after a
                reset. `cancelled`: it no longer does.
              type: string
              enum: [held, prepared, cancelled]
            generation: {description: The generation that the rotation adds, type: integer}
            hash: {description: The hash of the new secret, $ref: "#/components/schemas/CandidateHash"}
            since: {description: When it entered this state, type: string, format: date-time}
        synced_from: {description: The URL of the peer that gave it, type: [string, "null"]}
        synced_from_wallet:
          description: The wallet of that peer
          type: [string, "null"]
          pattern: "^0x[0-9a-f]{40}$"
    StatusResponse.StepView:
      description: A step of a tick.
      type: object
      required: [step, outcome, duration_ms, detail]
      properties:
        step:
          description: Its name
          type: string
          enum: [discover, verify_self, check_secret, open_gate, push]
        outcome:
          description: "`ok`, `stopped` or `failed`"
          type: string
          enum: [ok, stopped, failed]
        duration_ms: {description: How long it took, type: integer, format: int64, minimum: 0}
        detail: {description: What was seen, type: string}
    StatusResponse.TickView:
      description: A tick.
      type: object
      required: [number, started_at, duration_ms, chain_round_trips, steps]
      properties:
        number:
          description: Counts from 1 with each start
          type: integer
          format: int64
          minimum: 1
        started_at: {description: When it started, type: string, format: date-time}
        duration_ms: {description: How long it took, type: integer, format: int64, minimum: 0}
        chain_round_trips:
          description: HTTP requests to the chain
          type: integer
          format: int32
          minimum: 0
        steps:
          description: The steps that it began, in order
          type: array
          items: {$ref: "#/components/schemas/StatusResponse.StepView"}
    StoredRecord:
      description: What it has
      type: object
      required: [key, value, version, updated_at_ms]
      properties:
        key: {description: Key of the value, type: string}
        value:
          description: The sealed value in hex; null of a tombstone
          type: [string, "null"]
          pattern: "^(0[xX])?([0-9a-fA-F]{2})*$"
        version:
          description: "The vector clock: a counter for each node, by its wallet"
          $ref: "#/components/schemas/CountersByWallet"
        updated_at_ms:
          description: When it was written, in Unix milliseconds
          type: integer
          format: int64
          minimum: 0
        tombstone: {description: Whether it says that the key was deleted, type: boolean}
        ttl_ms:
          description: How long the value is valid, in milliseconds; 0 means for ever
          type: integer
          format: int64
          minimum: 0
          default: 0
    SyncRequestEnvelope:
      <<: *envelope
      description: The encrypted body of a peer's request.
      properties:
        <<: *envelopeFields
        packed: &packed
          description: >-
            Only between members that list `packed`: the encrypted body in Base64. The envelope's
            plaintext is then `{"packed_key": hex}`.
          type: string
    SyncResponseEnvelope:
      <<: *nodeEnvelope
      description: The encrypted body of a response to a peer.
      properties:
        <<: *nodeEnvelopeFields
        packed: *packed
    UnreachableMember:
      description: The record of a member that does not respond.
      type: object
      required: [wallet, instance_id, url]
      properties:
        wallet: {description: Its wallet, type: string, pattern: "^0x[0-9a-f]{40}$"}
        instance_id:
          description: The number of its record in decimal; null if the record can't be read
          type: [string, "null"]
        url: {description: Its registered URL, type: [string, "null"]}
        rejection:
          description: Why this node declines its certificate, address or record. Since 3.0.0
          type: [string, "null"]
    LockPageRequest:
      description: Asks for a page of the member's records of locks.
      type: object
      required: [type]
      properties:
        type: {description: "`locks`", type: string, const: locks}
        after: {description: The `after` of the previous page, type: string}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    LockPageResponse:
      description: A page of the responder's records of locks.
      type: object
      required: [status, copy, data]
      properties:
        status: {description: "`ok`", type: string, const: ok}
        copy:
          description: >-
            `loading` until the responder has read its journal, `behind` if it may lack a lock, and
            otherwise `whole`. Only a whole copy counts towards a majority
          type: string
          enum: [loading, behind, whole]
        data: {description: The records of app 0, $ref: "#/components/schemas/RecordsByApp"}
        after: {description: Where the next page begins; missing on the last one, type: string}
        process: {$ref: "#/components/schemas/ProcessStatement", description: The sender}
        membership_digest:
          $ref: "#/components/schemas/MembershipDigest"
          description: Identifies the sender's memberships
        memberships:
          $ref: "#/components/schemas/MembershipLog"
          description: The memberships that the sender knows of
        without_claims:
          $ref: "#/components/schemas/MembersWithoutClaims"
          description: Members that take no part in conditional writes
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    UsageRequest:
      description: Asks what the member knows about the use of keys.
      type: object
      required: [type]
      properties:
        type: {description: "`usage`", type: string, const: usage}
        app_id: {description: "The app. Without it: the generations of all apps", type: string}
        bound:
          $ref: "#/components/schemas/BoundRequest"
          description: What the message belongs to.
    UsageResponse:
      description: The responder's records of use, merged with the notes that it has not written.
      type: object
      required: [run, marked, apps, lacks_room]
      properties:
        run: {description: The responder's wallet and process, type: string}
        marked: {description: The processes that have a marker, type: array, items: {type: string}}
        since_ms: {description: When the cluster began to note use, type: integer}
        complete_since_ms: {description: The end of the last recorded gap, type: integer}
        apps:
          description: The Base64 of each app's record, by app id
          type: object
          additionalProperties: {type: string}
        lacks_room: {description: Whether an app may have no record for lack of room, type: boolean}
        bound: {$ref: "#/components/schemas/BoundAnswer", description: What the message belongs to.}
        holder: {$ref: "#/components/schemas/Holder", description: The responder's proof.}
    WalletKey:
      description: A node's wallet.
      type: string
      pattern: "^(0[xX])?[0-9a-fA-F]{40}$"
    WordKey:
      description: A word in lower case.
      type: string
      pattern: "^[a-z0-9_]+$"

    WriteName:
      description: Names a write towards other nodes.
      type: object
      required: [id, mark]
      properties:
        id:
          description: A hash of the request's id, or 0
          type: integer
          format: int64
        mark:
          description: Identifies the record that a plain attempt may have stored, or 0
          type: integer
          format: int64
        earlier_marks:
          description: The same mark under each earlier generation of the master secret
          type: array
          maxItems: 63
          items: {type: integer, format: int64}
    WriteTrace:
      description: What a node knows of earlier attempts of a write. Times are Unix milliseconds.
      type: object
      required: [ids_since_ms, memory_since_ms, held_since_ms]
      properties:
        earlier_mark:
          description: The record's mark, if it was sealed before a rotation
          type: integer
          format: int64
        claimed_ms:
          description: The earliest ballot that was promised to the write's id
          type: integer
          format: int64
        ids_since_ms:
          description: Ids that were first claimed up to this time may be missing
          type: integer
          format: int64
        memory_since_ms:
          description: Outcomes up to this time were lost in a restart of all members
          type: integer
          format: int64
        held_ms:
          description: The time of a record with the write's mark that the node has stored
          type: integer
          format: int64
        held_since_ms:
          description: Records up to this time may have been stored without being remembered
          type: integer
          format: int64
