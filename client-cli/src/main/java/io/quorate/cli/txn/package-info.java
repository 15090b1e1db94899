/**
 * {@code kvctl txn} and the parser of its input. This package depends on no other command, only on
 * the base classes in {@code cli.kv}.
 *
 * <p>Start reading at {@code TxnCommand}.
 */
package io.quorate.cli.txn;
