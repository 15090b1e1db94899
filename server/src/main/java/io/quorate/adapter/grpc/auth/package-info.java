/**
 * Authentication, and the first of the two judgements of each call: who calls, and whether it may.
 * The second comes where a command is applied or a read is served, by the call's {@link
 * io.quorate.adapter.grpc.auth.Permit}. This package must not know any service.
 *
 * <p>Start reading at {@link io.quorate.adapter.grpc.auth.AccessControl}, then {@code CallJudge}.
 */
package io.quorate.adapter.grpc.auth;
