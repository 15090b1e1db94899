/**
 * {@code kvctl group} and {@code kvctl transfer-leader}. Among the command packages, this package
 * depends only on {@code cli.status} and {@code cli.member}.
 *
 * <p>Start reading at {@code GroupCommand}.
 */
package io.quorate.cli.group;
