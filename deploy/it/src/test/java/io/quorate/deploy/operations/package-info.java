/**
 * Tries each procedure of the manual and each single fault against each kind of keyspace, on real
 * processes under checked load.
 *
 * <p>Three tables say what is tried: {@link io.quorate.deploy.operations.KeyspaceKind}, {@link
 * io.quorate.deploy.operations.Procedure} and {@link io.quorate.deploy.operations.MemberCondition}.
 * Start reading there. The campaign knows a node only as an operator does: by its flags, {@code
 * kvctl}, the Java client and the HTTP port.
 */
package io.quorate.deploy.operations;
