/**
 * {@code kvctl member}: lists the members and changes the membership. Among the command packages,
 * this package depends only on {@code cli.status}.
 *
 * <p>Start reading at {@code MemberChangeCommand}.
 */
package io.quorate.cli.member;
