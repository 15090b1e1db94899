package io.quorate.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.RangeResponse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ranges whose pages the caller takes one by one. */
@Timeout(60)
final class RangePagesTest extends ClientCases {

    /** As before a proxy that loses the end of a stream and says that all is well. */
    @Test
    void aRangeWithoutItsLastPageFails() {
        KvClient client =
                client(
                        new ResponseInterceptor<>(
                                KvGrpc.getRangeMethod(),
                                pages ->
                                        new SimpleForwardingClientCallListener<>(pages) {
                                            @Override
                                            public void onMessage(RangeResponse page) {
                                                if (!page.getLast()) super.onMessage(page);
                                            }
                                        }));
        for (int i = 0; i < 3; i++) client.put(Bytes.utf8("k" + i), VALUE);
        try (RangePages pages = client.pages(RangeQuery.prefix(Bytes.utf8("k")))) {
            assertEquals(2, pages.next().kvs().size());
            assertThrows(KvException.class, pages::hasNext);
        }
    }
}
