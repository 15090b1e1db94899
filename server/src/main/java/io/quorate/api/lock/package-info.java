/**
 * The services for locks and elections, which are queues of keys. It must not know other services.
 *
 * <p>Start reading at {@link io.quorate.api.lock.LockQueue}.
 */
package io.quorate.api.lock;
