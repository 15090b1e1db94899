package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.core.CallKind;
import io.quorate.client.internal.net.PlainTextGuard;
import io.quorate.v1.AccountsResponse;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Sends the requests that read or change users and roles. Group 1 serves them all. */
record AccountsCalls(KvClient client) {

    AccountsCalls {
        client = client.inGroup(Groups.FIRST);
    }

    <Q extends MessageLite, R, T extends CallResult> T read(
            MethodDescriptor<Q, R> method, Q request, Function<R, T> reader) {
        return client.calls.request(CallKind.LINEARIZABLE_READ, method, request, reader).await();
    }

    <Q extends MessageLite> AccountsResult change(
            MethodDescriptor<Q, AccountsResponse> method, Q request) {
        return change(method, request, AccountsCalls::result);
    }

    /**
     * Sends a change, and never retries one that may have been sent: a late duplicate could undo a
     * later change.
     */
    <Q extends MessageLite, T extends CallResult> T change(
            MethodDescriptor<Q, AccountsResponse> method,
            Q request,
            Function<AccountsResponse, T> reader) {
        Optional<String> exposed = client.core.settings.exposedEndpoint();
        if (PlainTextGuard.hasSecret(method) && exposed.isPresent())
            throw KvException.invalid(exposed.get() + ": " + PlainTextGuard.RULE);
        return client.calls.request(CallKind.WRITE, method, request, reader).await();
    }

    static AccountsResult result(AccountsResponse response) {
        return new AccountsResult(
                Wire.header(response.getHeader()), List.copyOf(response.getLaggingKeyspacesList()));
    }
}
