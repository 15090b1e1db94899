/**
 * {@code kvctl member}: lists the members and changes the membership. The only other command
 * package that this one uses is {@code cli.status}.
 *
 * <p>Start reading at {@code MemberChangeCommand}.
 */
package io.quorate.cli.member;
