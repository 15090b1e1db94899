package io.quorate.auth;

import static io.quorate.auth.TestAccessControl.grant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.grpc.MethodDescriptor;
import io.quorate.api.MethodSpecs;
import io.quorate.core.NodeId;
import io.quorate.core.access.AccountChange;
import io.quorate.core.access.Grant;
import io.quorate.core.access.Privileges;
import io.quorate.core.access.Right;
import io.quorate.core.command.Keyspaces;
import io.quorate.core.command.Route;
import io.quorate.core.directory.Directory;
import io.quorate.core.engine.EngineKind;
import io.quorate.core.engine.GroupId;
import io.quorate.v1.Fence;
import io.quorate.v1.GetRequest;
import io.quorate.v1.MultiTxnPart;
import io.quorate.v1.MultiTxnRequest;
import io.quorate.v1.PipelineOperation;
import io.quorate.v1.PutRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.InputStream;
import java.util.List;

/** Which rights each part of a request needs, by the rows of {@link MethodSpecs}. */
final class RequestPermissionsTest {

    private final TestAccessControl node = new TestAccessControl();
    private RequestPermissions app;

    /**
     * In the default keyspace, the user reads the keys that begin with r or s, writes those with s
     * or w, and takes the locks with l. It has no right in the keyspace "other".
     */
    @BeforeEach
    void addUser() {
        node.enable();
        var _ = node.addKeyspace("other");
        app =
                user(
                        "app",
                        grant(Right.READ, Keyspaces.DEFAULT, "r", "t"),
                        grant(Right.WRITE, Keyspaces.DEFAULT, "s", "t"),
                        grant(Right.WRITE, Keyspaces.DEFAULT, "w", "x"),
                        grant(Right.LOCK, Keyspaces.DEFAULT, "l", "m"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private RequestPermissions user(String name, Grant... grants) {
        var _ = node.addUser(name, grants);
        return permissions(name, GroupId.FIRST);
    }

    private RequestPermissions permissions(String user, GroupId group) {
        return new RequestPermissions(node.privileges(user), node.access.rights(), group);
    }

    private static boolean may(RequestPermissions user, String method, String request)
            throws TextFormat.ParseException {
        MethodDescriptor<?, ?> found =
                MethodSpecs.SERVICES.stream()
                        .flatMap(service -> service.getMethods().stream())
                        .filter(each -> each.getFullMethodName().endsWith("." + method))
                        .findAny()
                        .orElseThrow();
        return may(user, found, request);
    }

    @SuppressWarnings("unchecked") // A message's builder builds the same type.
    private static <Q> boolean may(
            RequestPermissions user, MethodDescriptor<Q, ?> method, String text)
            throws TextFormat.ParseException {
        Message.Builder request =
                ((Message) method.parseRequest(InputStream.nullInputStream())).toBuilder();
        TextFormat.merge(text, request);
        return MethodSpecs.of(method).permissions().test(user, (Q) request.build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    Kv/Get      | key: 'r'                                                         | true
                    Kv/Get      | key: 'w'                                                         | false
                    Kv/Get      | key: 'r' context { keyspace: 'other' }                           | false
                    Kv/Get      | key: 'r' context { keyspace: 'unknown' }                         | false
                    Kv/Get      | key: 'w' context { quorum { for_backup: true } }                 | false
                    Kv/Range    | start: 'r' end: 't'                                              | true
                    Kv/Range    | start: 'r' end: 'u'                                              | false
                    Kv/Range    | start: 'r'                                                       | false
                    Watch/Watch | key: 'r'                                                         | true
                    Watch/Watch | key: 'w'                                                         | false
                    Watch/Watch | range { start: 'r' end: 't' }                                    | true
                    Watch/Watch | range { start: 'q' end: 't' }                                    | false
                    Kv/Put      | key: 'w'                                                         | true
                    Kv/Put      | key: 'r'                                                         | false
                    Kv/Put      | key: 'w' return_previous: true                                   | false
                    Kv/Put      | key: 's' return_previous: true                                   | true
                    Kv/Put      | key: 'w' lease: 7                                                | false
                    Kv/Put      | key: 'w' context { fence { key: 'l/7' } }                        | true
                    Kv/Put      | key: 'w' context { fence { key: 'm/7' } }                        | false
                    Kv/Put      | key: 'w' context { fence { key: 'l/7' keyspace: 'other' } }      | false
                    Kv/Delete   | key: 'w'                                                         | true
                    Kv/Delete   | key: 'r'                                                         | false
                    Kv/Delete   | range { start: 'w' end: 'x' }                                    | true
                    Kv/Delete   | range { start: 's' end: 'x' }                                    | false
                    Kv/Delete   | key: 'w' return_previous: true                                   | false
                    Kv/Delete   | key: 'w' context { fence { key: 'm/7' } }                        | false
                    Kv/Update   | key: 's' increment: 1                                            | true
                    Kv/Update   | key: 'w' increment: 1                                            | false
                    Kv/Update   | key: 'w'                                                         | true
                    Kv/Update   | key: 'r'                                                         | false
                    Kv/Txn      | txn { compares { key: 'r' } success { put { key: 'w' } } }       | true
                    Kv/Txn      | txn { compares { key: 'w' } }                                    | false
                    Kv/Txn      | txn { compares { range { start: 'r' end: 'x' } } }               | false
                    Kv/Txn      | txn { failure { put { key: 'r' } } }                             | false
                    Kv/Txn      | txn { success { put { key: 'w' lease: 7 } } }                    | false
                    Kv/Txn      | txn { success { read { key: 'r' } } success { } }                | true
                    Kv/Txn      | txn { success { read { key: 'w' } } }                            | false
                    Kv/Txn      | txn { success { delete { key: 'w' } } }                          | true
                    Kv/Txn      | txn { success { delete { key: 'w' return_previous: true } } }    | false
                    Kv/Txn      | txn { success { txn { failure { delete { key: 'r' } } } } }      | false
                    Kv/Txn      | context { keyspace: 'other' }                                    | false
                    Kv/Txn      | context { fence { key: 'm/7' } }                                 | false
                    Kv/MultiTxn | parts { txn { success { put { key: 'w' } } } }                   | true
                    Kv/MultiTxn | parts { } parts { txn { success { put { key: 'r' } } } }         | false
                    Kv/MultiTxn | parts { } parts { keyspace: 'other' }                            | false
                    Kv/Pipeline | operations { get { key: 'r' } } operations { put { key: 'w' } }  | true
                    Kv/Pipeline | operations { } operations { get { key: 'w' } }                   | false
                    Kv/Pipeline | operations { put { key: 'r' } }                                  | false
                    Kv/Pipeline | operations { delete { key: 'r' } }                               | false
                    Kv/Pipeline | operations { txn { txn { compares { key: 'w' } } } }             | false
                    Elections/Leader   | name: 'r'                                                 | true
                    Elections/Leader   | name: 'l'                                                 | false
                    Locks/Lock         | name: 'l'                                                 | false
                    Locks/Unlock       | fence { key: 'l/7' }                                      | false
                    Keyspaces/Describe | name: 'default'                                           | true
                    Keyspaces/Describe | name: 'other'                                             | false
                    Loading/DumpKeys   | ""                                                        | false
                    Loading/Load       | ""                                                        | false
                    Users/SignOut      | name: 'app'                                               | true
                    Users/SignOut      | name: 'root'                                              | false
                    """)
    void aRequestNeedsTheRightsOfAllItsParts(String method, String request, boolean isAllowed)
            throws TextFormat.ParseException {
        assertEquals(isAllowed, may(app, method, request));
    }

    @Test
    void aLockNeedsTheRightToLeasesAndToItsName() throws TextFormat.ParseException {
        var locker =
                user(
                        "locker",
                        Grant.of(Right.LEASE),
                        grant(Right.LOCK, Keyspaces.DEFAULT, "l", "m"));
        assertTrue(may(locker, "Locks/Lock", "name: 'l'"));
        assertFalse(may(locker, "Locks/Lock", "name: 'm'"));
        assertTrue(may(locker, "Locks/Unlock", "fence { key: 'l/7' }"));
        assertFalse(may(locker, "Locks/Unlock", "fence { key: 'm/7' }"));
    }

    @Test
    void theRightToBackUpReadsOnlyAQuorumKeyspace() throws TextFormat.ParseException {
        String forBackup = "context { quorum { for_backup: true } }";
        assertFalse(may(user("saver", Grant.of(Right.BACKUP)), "Kv/Get", forBackup));
        RequestPermissions inRing = permissions("saver", new GroupId(2));
        assertTrue(may(inRing, "Kv/Get", forBackup));
        assertTrue(may(inRing, "Kv/Range", forBackup));
        assertFalse(may(inRing, "Kv/Get", ""));
        assertFalse(may(permissions("app", new GroupId(2)), "Kv/Get", forBackup));
    }

    @Test
    void aTenantMayNotSkipTheRevisionsOfGroupOne() {
        assertTrue(app.mayWriteSomewhere());
        assertFalse(user("tenant").mayWriteSomewhere());
        node.change(new AccountChange.SetHome("tenant", node.addKeyspaceWithGroup("home")));
        assertFalse(permissions("tenant", GroupId.FIRST).mayWriteSomewhere());
        assertTrue(permissions("tenant", new GroupId(2)).mayWriteSomewhere());
    }

    @Test
    void onlyAnExactlyOnceWriteToVisibleKeyspacesIsLeftToTheLog() {
        var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("r"));
        assertFalse(app.isLeftToTheLog(put.build()));
        put.getContextBuilder().setClientId(7);
        assertTrue(app.isLeftToTheLog(put.build()));
        assertTrue(app.isLeftToTheLog(PipelineOperation.newBuilder().setPut(put).build()));
        var get = GetRequest.newBuilder().setContext(put.getContext());
        assertFalse(app.isLeftToTheLog(PipelineOperation.newBuilder().setGet(get).build()));
        assertFalse(permissions("app", new GroupId(2)).isLeftToTheLog(put.build()));

        var txn = MultiTxnRequest.newBuilder().setContext(put.getContext());
        assertTrue(app.isLeftToTheLog(txn.build()));
        txn.addParts(MultiTxnPart.newBuilder().setKeyspace("other"));
        var fenced = put.clone();
        fenced.getContextBuilder().setFence(Fence.getDefaultInstance());
        assertTrue(app.isLeftToTheLog(fenced.build()));
        fenced.getContextBuilder().setFence(Fence.newBuilder().setKeyspace("other"));
        put.getContextBuilder().setKeyspace("other");
        for (Message hidden : List.of(txn.build(), fenced.build(), put.build()))
            assertFalse(app.isLeftToTheLog(hidden), hidden::toString);
    }

    @Test
    void theRightToBackUpReadsNoConsensusGroupWhereverItIsPlaced()
            throws TextFormat.ParseException {
        var placed =
                Route.InGroup.placedOn(EngineKind.RAFT, 1, List.of(new NodeId("n1")), List.of());
        Directory directory =
                Directory.EMPTY.with(node.state.keyspaces().named("other").orElseThrow(), placed);
        var known = new KnownRights(() -> directory);
        known.add(new GroupId(3), node.state);
        Privileges saver = user("saver", Grant.of(Right.BACKUP)).user();

        for (GroupId group : List.of(directory.locations().getFirst().group(), new GroupId(3)))
            assertFalse(
                    may(
                            new RequestPermissions(saver, known, group),
                            "Kv/Get",
                            "context { quorum { for_backup: true } }"));
    }

    @Test
    void aTransactionAcrossGroupsIsLeftToTheLogOnlyIfItMayBeTheRetryOfAUser() {
        var txn = MultiTxnRequest.newBuilder();
        assertFalse(app.isLeftToTheLog(txn.build()));

        txn.getContextBuilder().setClientId(7);
        assertFalse(permissions("app", new GroupId(2)).isLeftToTheLog(txn.build()));
        assertFalse(permissions("anonymous", GroupId.FIRST).isLeftToTheLog(txn.build()));
    }
}
