/**
 * {@code kvctl txn} and the parser of its text. Of other commands it knows only the base classes in
 * {@code cli.kv}.
 *
 * <p>Start reading at {@code TxnCommand}.
 */
package io.quorate.cli.txn;
