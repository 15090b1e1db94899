/**
 * {@code kvctl group} and {@code kvctl transfer-leader}. Of other commands it knows only {@code
 * cli.status} and {@code cli.member}.
 *
 * <p>Start reading at {@code GroupCommand}.
 */
package io.quorate.cli.group;
