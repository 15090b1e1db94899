/**
 * {@code kvctl group} and {@code kvctl transfer-leader}. The only other command packages that this
 * one uses are {@code cli.status} and {@code cli.member}.
 *
 * <p>Start reading at {@code GroupCommand}.
 */
package io.quorate.cli.group;
