/**
 * The service for keys: puts, gets, deletes, ranges and transactions. Operations arrive as single
 * calls, or in batches on a streaming RPC (a pipeline). This package must not depend on other
 * services.
 *
 * <p>Start reading at {@link io.quorate.api.kv.KvService}.
 */
package io.quorate.api.kv;
