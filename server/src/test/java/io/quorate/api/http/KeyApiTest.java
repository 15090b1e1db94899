package io.quorate.api.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.quorate.v1.Compare;
import io.quorate.v1.Relation;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnDelete;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnRequest;

import org.junit.jupiter.api.Test;

/** How requests under {@code /v1} are translated. No call is made. */
final class KeyApiTest {

    private static final String PATH = "/v1/kv/default/k";
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final KeyApi api = new KeyApi(_ -> true);

    @Test
    void aDeleteWithIfMatchComparesTheRevisionFirst() {
        HttpRequest request = request(HttpMethod.DELETE, PATH);
        request.headers().set("If-Match", "\"7\"");

        Object sent = api.translate(request, ByteString.EMPTY).request().messages().getFirst();

        var unchanged =
                Compare.newBuilder().setKey(KEY).setRelation(Relation.EQUAL).setModRevision(7);
        var delete = TxnOperation.newBuilder().setDelete(TxnDelete.newBuilder().setKey(KEY));
        assertEquals(
                Txn.newBuilder().addCompares(unchanged).addSuccess(delete).build(),
                assertInstanceOf(TxnRequest.class, sent).getTxn());
    }

    @Test
    void aMisspelledParameterIsRefused() {
        assertIsInvalid(
                "this request has no parameter revison",
                request(HttpMethod.GET, PATH + "?revison=7"));
    }

    @Test
    void aPutOfAPartOfAValueIsRefused() {
        HttpRequest request = request(HttpMethod.PUT, PATH);
        request.headers().set("Content-Range", "bytes 0-0/10");

        assertIsInvalid("this request cannot have the header Content-Range", request);
    }

    private void assertIsInvalid(String why, HttpRequest request) {
        var refusal =
                assertThrows(HttpRefusal.class, () -> api.translate(request, ByteString.EMPTY));
        assertEquals(HttpResponseStatus.BAD_REQUEST, refusal.status());
        assertEquals(why, refusal.getMessage());
    }

    private static HttpRequest request(HttpMethod method, String uri) {
        return new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, uri);
    }
}
