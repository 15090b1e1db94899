package io.quorate.api.console;

import static io.quorate.api.console.InternalKeyReader.base64;
import static io.quorate.api.console.InternalKeyReader.page;

import com.google.protobuf.ByteString;

import io.quorate.core.Bytes;
import io.quorate.json.JsonText;
import io.quorate.replica.api.ReplicaInput.ReadLevel;
import io.quorate.v1.KeyValue;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.LeaseResponse;
import io.quorate.v1.LeasesGrpc;
import io.quorate.v1.ListLeasesRequest;
import io.quorate.v1.ListLeasesResponse;
import io.quorate.v1.ListRolesRequest;
import io.quorate.v1.ListRolesResponse;
import io.quorate.v1.ListUsersRequest;
import io.quorate.v1.ListUsersResponse;
import io.quorate.v1.RangeResponse;
import io.quorate.v1.RoleDescription;
import io.quorate.v1.RoleGrant;
import io.quorate.v1.RolesGrpc;
import io.quorate.v1.TimeToLiveRequest;
import io.quorate.v1.UserDescription;
import io.quorate.v1.UsersGrpc;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists leases, locks, users and roles through this node's public API, as JSON for the console. */
public record InternalListings(InternalClient client) {

    /**
     * The most leases that the console shows. Each one costs a separate {@code TimeToLive} call.
     */
    private static final int LEASES_MAX = 100;

    /** Locks have no index, so the console looks for them among this many keys. */
    private static final int SEARCHED_KEYS_MAX = 1_000;

    /**
     * Lists leases as JSON: up to {@link #LEASES_MAX} from the consensus group that stores the
     * keyspace. Includes only leases that the user is allowed to see.
     */
    public CompletionStage<String> leases(String keyspace, ReadLevel level) {
        var request =
                ListLeasesRequest.newBuilder().setContext(InternalKeyReader.now(keyspace, level));
        return client.callIn(keyspace, LeasesGrpc.getListMethod(), request.build(), List::getFirst)
                .thenCompose(all -> withTimes(keyspace, all));
    }

    private CompletionStage<String> withTimes(String keyspace, ListLeasesResponse all) {
        List<CompletableFuture<LeaseResponse>> leases =
                all.getLeasesList().stream()
                        .limit(LEASES_MAX)
                        .map(id -> timeToLive(keyspace, id))
                        .toList();
        return CompletableFuture.allOf(leases.toArray(CompletableFuture[]::new))
                .thenApply(_ -> {
                    var json = page(all.getHeader(), all.getLeasesCount() > LEASES_MAX);
                    json.list("rows");
                    leases.forEach(lease -> write(lease.join(), json));
                    return json.endList().end().toString();
                });
    }

    /**
     * Fetches a lease's TTL and remaining time. Both are 0 if the call fails, for example because
     * the lease has expired or the group has no leader.
     */
    private CompletableFuture<LeaseResponse> timeToLive(String keyspace, long lease) {
        var request = TimeToLiveRequest.newBuilder().setLease(lease).build();
        return client.callIn(keyspace, LeasesGrpc.getTimeToLiveMethod(), request, List::getFirst)
                .exceptionally(_ -> LeaseResponse.newBuilder().setLease(lease).build())
                .toCompletableFuture();
    }

    private static void write(LeaseResponse lease, JsonText json) {
        json.object()
                .field("lease", Long.toString(lease.getLease()))
                .field("ttlMs", lease.getTtlMs())
                .field("leftMs", lease.getLeftMs())
                .end();
    }

    /**
     * Lists locks and elections as JSON, each with its holder. Searches only the first {@link
     * #SEARCHED_KEYS_MAX} keys under the prefix.
     */
    public CompletionStage<String> locks(String keyspace, Bytes prefix, ReadLevel level) {
        var request =
                InternalKeyReader.keysUnder(keyspace, prefix, level).setLimit(SEARCHED_KEYS_MAX);
        return client.callIn(
                keyspace, KvGrpc.getRangeMethod(), request.build(), InternalListings::locksJson);
    }

    private static String locksJson(List<RangeResponse> pages) {
        Map<ByteString, List<KeyValue>> queues = new LinkedHashMap<>();
        for (RangeResponse page : pages) {
            for (KeyValue kv : page.getKvsList())
                lockOf(kv)
                        .ifPresent(name ->
                                queues.computeIfAbsent(name, _ -> new ArrayList<>()).add(kv));
        }
        JsonText json = page(pages.getLast().getHeader(), pages.getLast().getMore()).list("rows");
        queues.forEach((name, queue) -> {
            queue.sort(Comparator.comparingLong(KeyValue::getCreateRevision));
            json.object()
                    .field("name", base64(name))
                    .field("lease", Long.toString(queue.getFirst().getLease()))
                    .field("fence", queue.getFirst().getCreateRevision())
                    .field("waiters", queue.size() - 1)
                    .end();
        });
        return json.endList().end().toString();
    }

    /**
     * The name of the lock that a key holds or waits for; empty for other keys. A lock key has the
     * form NAME/LEASE, with the lease id in hex, and is attached to that lease.
     */
    private static Optional<ByteString> lockOf(KeyValue kv) {
        var suffix = ByteString.copyFromUtf8("/" + Long.toHexString(kv.getLease()));
        return Optional.of(kv.getKey())
                .filter(key -> kv.getLease() != 0 && key.endsWith(suffix))
                .map(key -> key.substring(0, key.size() - suffix.size()));
    }

    public CompletionStage<String> users() {
        var request = ListUsersRequest.getDefaultInstance();
        return client.callIn("", UsersGrpc.getListMethod(), request, List::getFirst)
                .thenApply(InternalListings::usersJson);
    }

    private static String usersJson(ListUsersResponse all) {
        JsonText json = page(all.getHeader(), false).list("rows");
        for (UserDescription user : all.getUsersList()) {
            json.object()
                    .field("name", user.getName())
                    .field("roles", String.join(", ", user.getRolesList()))
                    .field("password", user.getHasPassword())
                    .field("keys", String.join(", ", user.getKeyNamesList()))
                    .field("home", user.getHome())
                    .end();
        }
        return json.endList().end().toString();
    }

    public CompletionStage<String> roles() {
        var request = ListRolesRequest.getDefaultInstance();
        return client.callIn("", RolesGrpc.getListMethod(), request, List::getFirst)
                .thenApply(InternalListings::rolesJson);
    }

    private static String rolesJson(ListRolesResponse all) {
        JsonText json = page(all.getHeader(), false).list("rows");
        for (RoleDescription role : all.getRolesList()) {
            json.object().field("name", role.getName()).list("grants");
            for (RoleGrant grant : role.getGrantsList()) {
                json.object()
                        .field(
                                "right",
                                MemberStatus.word(grant.getRight().name().replace("RIGHT_", "")))
                        .field("keyspace", grant.getKeyspace())
                        .field("start", base64(grant.getStart()))
                        .field("end", base64(grant.getEnd()))
                        .end();
            }
            json.endList().end();
        }
        return json.endList().end().toString();
    }
}
