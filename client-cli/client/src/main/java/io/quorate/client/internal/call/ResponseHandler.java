package io.quorate.client.internal.call;

import io.quorate.client.core.Failure;
import io.quorate.v1.ResponseHeader;

import java.util.function.Consumer;
import java.util.function.Function;

/** Receives the end of a call that has one response. Runs on the event loop. */
public interface ResponseHandler<R> {

    /**
     * The member that sent a response, its cluster, and that cluster's epoch: a number that rises
     * at each restore or disaster failover.
     */
    record Origin(long clusterId, long epoch, String node) {}

    /** Decodes and keeps the response to one attempt. The call may still fail afterwards. */
    Origin decode(R response);

    /** The call has succeeded, with the response that was decoded last. */
    void succeeded();

    void failed(Failure why);

    /** A handler that passes the response on as it is. */
    static <R> ResponseHandler<R> of(
            Function<R, ResponseHeader> header, Consumer<R> succeeded, Consumer<Failure> failed) {
        return new ResponseHandler<>() {
            private R last;

            @Override
            public Origin decode(R response) {
                last = response;
                ResponseHeader its = header.apply(response);
                return new Origin(its.getClusterId(), its.getEpoch(), its.getNode());
            }

            @Override
            public void succeeded() {
                succeeded.accept(last);
            }

            @Override
            public void failed(Failure why) {
                failed.accept(why);
            }
        };
    }
}
