/**
 * {@code kvctl lock} and {@code kvctl elect}, and the child process that runs under a lock. This
 * package must not depend on other command packages.
 *
 * <p>Start reading at {@code LockCommand}, then {@code LockRunner}.
 */
package io.quorate.cli.lock;
