/**
 * {@code kvctl member}: lists the members and changes the membership. Of other commands it knows
 * only {@code cli.status}.
 *
 * <p>Start reading at {@code MemberChangeCommand}.
 */
package io.quorate.cli.member;
