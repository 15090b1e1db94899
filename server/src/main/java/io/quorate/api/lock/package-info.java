/**
 * The services for locks and elections. Each lock or election is a queue of keys. This package must
 * not depend on other services.
 *
 * <p>Start reading at {@link io.quorate.api.lock.LockQueue}.
 */
package io.quorate.api.lock;
