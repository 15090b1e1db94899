/**
 * The service for keys: puts, gets, deletes, ranges and transactions, as single calls and in
 * pipelines. It must not know other services.
 *
 * <p>Start reading at {@link io.quorate.api.kv.KvService}.
 */
package io.quorate.api.kv;
