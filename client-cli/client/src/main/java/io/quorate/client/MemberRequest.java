package io.quorate.client;

import com.google.protobuf.MessageLite;

import io.grpc.MethodDescriptor;
import io.quorate.client.MemberLinks.Path;
import io.quorate.client.MemberLinks.Target;
import io.quorate.client.core.Failure;
import io.quorate.client.core.Outcome;
import io.quorate.client.core.Reason;
import io.quorate.v1.PromoteSiteRequest;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A request to one member, which rejects a response from any other. If a cached connection has gone
 * bad, the request is retried once on a new one, unless it changes state. Runs on the client's
 * event loop.
 */
final class MemberRequest<Q extends MessageLite, R, T extends CallResult> extends CallerTask {

    private static final Set<Reason> OF_THE_CONNECTION =
            EnumSet.of(
                    Reason.UNREACHABLE,
                    Reason.CONNECTION_LOST,
                    Reason.DEADLINE_PASSED,
                    Reason.OUTCOME_UNKNOWN,
                    Reason.SHUTTING_DOWN,
                    Reason.WRONG_CLUSTER);

    private final GroupLeg leg;
    private final Target target;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final Function<R, T> reader;
    private final Completion<? super T> completion;
    private Runnable cancelStep = () -> {};
    private boolean mayRepeat;

    MemberRequest(
            GroupLeg leg,
            Target target,
            MethodDescriptor<Q, R> method,
            Q request,
            Function<R, T> reader,
            Completion<? super T> completion) {
        super(leg.group().core());
        this.leg = leg;
        this.target = target;
        this.method = method;
        this.request = request;
        this.reader = reader;
        this.completion = completion;
    }

    @Override
    public void run() {
        SharedLookup<Path> member = core.memberLinks().to(target);
        Optional<Path> kept = member.known();
        mayRepeat = kept.isPresent() && !isChange();
        if (kept.isPresent()) send(member, kept.get());
        else await(member);
    }

    /**
     * Whether the request changes state. It is then never retried, because a retry could be refused
     * as "not done" although the first attempt took effect.
     */
    private boolean isChange() {
        return request instanceof PromoteSiteRequest promotion && !promotion.getDryRun();
    }

    private static KvException ofChange(KvException why) {
        return switch (why.reason()) {
            case CONNECTION_LOST, DEADLINE_PASSED, OUTCOME_UNKNOWN, CANCELLED ->
                    KvException.of(
                            new Failure(Outcome.UNKNOWN, why.reason(), why.facts(), why.leader()));
            default -> why;
        };
    }

    private void await(SharedLookup<Path> member) {
        SharedLookup<Path>.Waiter waiter =
                member
                .new Waiter(leg.deadlineNanos(), path -> send(member, path), completion::failed);
        cancelStep = waiter::cancel;
        waiter.begin();
    }

    private void send(SharedLookup<Path> member, Path path) {
        Completion<T> checked =
                new FunctionCompletion<>(
                        response -> answered(member, path, response),
                        why -> failed(member, path, why));
        inCallerContext(
                () -> {
                    var call =
                            new MemberCall<>(
                                    leg, path, target.member(), method, request, reader, checked);
                    cancelStep = call::cancel;
                    call.run();
                });
    }

    private void answered(SharedLookup<Path> member, Path path, T response) {
        String node = response.header().node();
        if (target.is(node)) completion.succeeded(response);
        else failed(member, path, target.missed(path.endpoint(), node));
    }

    private void failed(SharedLookup<Path> member, Path path, KvException why) {
        boolean isBad = OF_THE_CONNECTION.contains(why.reason());
        if (isBad) MemberLinks.drop(member, path);
        if (isBad && mayRepeat && System.nanoTime() - leg.deadlineNanos() < 0) {
            mayRepeat = false;
            await(core.memberLinks().to(target));
        } else {
            completion.failed(isChange() ? ofChange(why) : why);
        }
    }

    @Override
    void cancel() {
        cancelStep.run();
    }
}
