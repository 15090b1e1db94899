package io.quorate.auth.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.quorate.v1.AddUserRequest;
import io.quorate.v1.Compare;
import io.quorate.v1.DumpKeysRequest;
import io.quorate.v1.DumpLeasesRequest;
import io.quorate.v1.EnableAuthRequest;
import io.quorate.v1.Fence;
import io.quorate.v1.GetRequest;
import io.quorate.v1.LoadRequest;
import io.quorate.v1.LockRequest;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.RequestContext;
import io.quorate.v1.ResetRootRequest;
import io.quorate.v1.RevokeLeaseRequest;
import io.quorate.v1.SetPasswordRequest;
import io.quorate.v1.SignInRequest;
import io.quorate.v1.Txn;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.UnlockRequest;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;

final class SubjectWriterTest {

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static void assertSubject(String expected, Message.Builder request) {
        assertEquals(expected.replace('\'', '"'), SubjectWriter.subjectOf(request.build()));
    }

    @Test
    void aKeyCannotForgeALine() {
        assertSubject(
                "'keyspace':'a\\'b','key':'\\'}\\n{\\r\\u2028\\u0085\\u001B'",
                PutRequest.newBuilder()
                        .setContext(RequestContext.newBuilder().setKeyspace("a\"b"))
                        .setKey(bytes("\"}\n{\r\u2028\u0085\033"))
                        .setValue(bytes("value")));
    }

    @Test
    void aKeyThatIsNoTextIsInBase64() {
        assertSubject(
                "'keyspace':'default','key_base64':'/wo=','end':''",
                RangeRequest.newBuilder().setStart(ByteString.copyFrom(new byte[] {-1, '\n'})));
    }

    @Test
    void aTransactionHasAllItsKeysAndNoValue() {
        var put =
                TxnOperation.newBuilder()
                        .setPut(TxnPut.newBuilder().setKey(bytes("b")).setValue(bytes("value")));
        var txn =
                Txn.newBuilder()
                        .addCompares(
                                Compare.newBuilder().setKey(bytes("a")).setValue(bytes("value")))
                        .addFailure(
                                TxnOperation.newBuilder().setTxn(Txn.newBuilder().addSuccess(put)));
        assertSubject(
                "'keyspace':'default','request':{'compares':[{'key':'a'}],"
                        + "'failure':[{'txn':{'success':[{'put':{'key':'b'}}]}}]}",
                TxnRequest.newBuilder().setTxn(txn));
    }

    @Test
    void noPasswordIsWritten() {
        assertSubject(
                "'request':{'name':'ann','roles':['r']}",
                AddUserRequest.newBuilder().setName("ann").setPassword("secret").addRoles("r"));
        assertSubject(
                "'request':{'name':'ann'}",
                SetPasswordRequest.newBuilder().setName("ann").setPassword("secret"));
        assertSubject("", SignInRequest.newBuilder().setUser("secret").setPassword("secret"));
        assertSubject("", EnableAuthRequest.newBuilder().setRootPassword("secret"));
        assertSubject("", ResetRootRequest.newBuilder().setPassword("secret"));
    }

    @Test
    void aHugeRequestMakesABoundedLine() {
        var many =
                Txn.newBuilder()
                        .addAllSuccess(
                                Collections.nCopies(100_000, TxnOperation.getDefaultInstance()));
        for (Message.Builder request :
                List.<Message.Builder>of(
                        TxnRequest.newBuilder().setTxn(many),
                        GetRequest.newBuilder().setKey(bytes("k".repeat(1 << 20))))) {
            String fields = SubjectWriter.subjectOf(request.build());
            assertTrue(fields.length() < 33 << 10 && fields.endsWith(",\"truncated\":true"));
        }
    }

    @Test
    void aLockOrALoadNamesItsKeyspaceAndALeaseItsExactId() {
        var inShop = RequestContext.newBuilder().setKeyspace("shop");
        assertSubject(
                "'keyspace':'shop','key':'jobs'",
                LockRequest.newBuilder().setContext(inShop).setName(bytes("jobs")));
        assertSubject(
                "'keyspace':'shop','key':'jobs/7'",
                UnlockRequest.newBuilder()
                        .setFence(Fence.newBuilder().setKeyspace("shop").setKey(bytes("jobs/7"))));
        assertSubject("'keyspace':'shop'", LoadRequest.newBuilder().setContext(inShop));
        assertSubject("'keyspace':'shop'", DumpKeysRequest.newBuilder().setContext(inShop));
        assertSubject("'keyspace':'shop'", DumpLeasesRequest.newBuilder().setContext(inShop));
        assertSubject(
                "'request':{'lease':'18446744073709551615'}",
                RevokeLeaseRequest.newBuilder().setLease(-1));
    }
}
