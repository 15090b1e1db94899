/**
 * {@code kvctl doctor}. {@code FactCollector} asks the members, and {@code Diagnosis} is a pure
 * function from the members' answers (the facts) to findings, with one class for each kind of
 * problem. No class here changes the cluster.
 *
 * <p>Start reading at {@code Diagnosis}.
 */
package io.quorate.cli.doctor;
