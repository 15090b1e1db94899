package io.quorate.api.http;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.Status;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.api.LocalClient;
import io.quorate.core.command.Limits;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.ElectionGrpc;
import io.quorate.etcd.Etcd;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;
import io.quorate.wire.KeyspaceHeader;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Serves etcd's v3 API as JSON over HTTP, in the format of etcd's gRPC gateway. */
record EtcdJsonApi(String version, BooleanSupplier isCatchingUp) implements HttpApi {

    /** The size limit of an HTTP body: enough for the largest gRPC request in base64. */
    private static final int BODY_BYTES_MAX = 3 << 20;

    /**
     * Matches the prefix of an etcd URL path: {@code /v3/}, or from older clients {@code /v3alpha/}
     * or {@code /v3beta/}. In an old lease path such as {@code /v3/kv/lease/revoke}, the extra
     * {@code kv/} also counts as prefix.
     */
    private static final Pattern PREFIX = Pattern.compile("^/v3(alpha|beta)?/(kv/(?=lease/))?");

    static final Map<String, MethodDescriptor<?, ? extends Message>> METHODS =
            Map.ofEntries(
                    entry("kv/range", KVGrpc.getRangeMethod()),
                    entry("kv/put", KVGrpc.getPutMethod()),
                    entry("kv/deleterange", KVGrpc.getDeleteRangeMethod()),
                    entry("kv/txn", KVGrpc.getTxnMethod()),
                    entry("kv/compaction", KVGrpc.getCompactMethod()),
                    entry("watch", WatchGrpc.getWatchMethod()),
                    entry("lease/grant", LeaseGrpc.getLeaseGrantMethod()),
                    entry("lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
                    entry("lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod()),
                    entry("lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
                    entry("lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
                    entry("cluster/member/list", ClusterGrpc.getMemberListMethod()),
                    entry("cluster/member/add", ClusterGrpc.getMemberAddMethod()),
                    entry("cluster/member/remove", ClusterGrpc.getMemberRemoveMethod()),
                    entry("cluster/member/update", ClusterGrpc.getMemberUpdateMethod()),
                    entry("cluster/member/promote", ClusterGrpc.getMemberPromoteMethod()),
                    entry("maintenance/alarm", MaintenanceGrpc.getAlarmMethod()),
                    entry("maintenance/status", MaintenanceGrpc.getStatusMethod()),
                    entry("maintenance/defragment", MaintenanceGrpc.getDefragmentMethod()),
                    entry("maintenance/hash", MaintenanceGrpc.getHashMethod()),
                    entry("maintenance/hashkv", MaintenanceGrpc.getHashKVMethod()),
                    entry("maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod()),
                    entry("maintenance/downgrade", MaintenanceGrpc.getDowngradeMethod()),
                    entry("maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod()),
                    entry("auth/authenticate", AuthGrpc.getAuthenticateMethod()),
                    entry("auth/enable", AuthGrpc.getAuthEnableMethod()),
                    entry("auth/disable", AuthGrpc.getAuthDisableMethod()),
                    entry("auth/status", AuthGrpc.getAuthStatusMethod()),
                    entry("auth/user/add", AuthGrpc.getUserAddMethod()),
                    entry("auth/user/get", AuthGrpc.getUserGetMethod()),
                    entry("auth/user/list", AuthGrpc.getUserListMethod()),
                    entry("auth/user/delete", AuthGrpc.getUserDeleteMethod()),
                    entry("auth/user/changepw", AuthGrpc.getUserChangePasswordMethod()),
                    entry("auth/user/grant", AuthGrpc.getUserGrantRoleMethod()),
                    entry("auth/user/revoke", AuthGrpc.getUserRevokeRoleMethod()),
                    entry("auth/role/add", AuthGrpc.getRoleAddMethod()),
                    entry("auth/role/get", AuthGrpc.getRoleGetMethod()),
                    entry("auth/role/list", AuthGrpc.getRoleListMethod()),
                    entry("auth/role/delete", AuthGrpc.getRoleDeleteMethod()),
                    entry("auth/role/grant", AuthGrpc.getRoleGrantPermissionMethod()),
                    entry("auth/role/revoke", AuthGrpc.getRoleRevokePermissionMethod()),
                    entry("lock/lock", LockGrpc.getLockMethod()),
                    entry("lock/unlock", LockGrpc.getUnlockMethod()),
                    entry("election/campaign", ElectionGrpc.getCampaignMethod()),
                    entry("election/proclaim", ElectionGrpc.getProclaimMethod()),
                    entry("election/leader", ElectionGrpc.getLeaderMethod()),
                    entry("election/observe", ElectionGrpc.getObserveMethod()),
                    entry("election/resign", ElectionGrpc.getResignMethod()));

    static boolean serves(String uri) {
        return uri.startsWith("/v3") || Set.of("/version", "/health").contains(path(uri));
    }

    private static String path(String uri) {
        return uri.split("\\?", 2)[0];
    }

    @Override
    public int bodyBytesMax() {
        return BODY_BYTES_MAX;
    }

    @Override
    public Call<?, ?> translate(HttpRequest request, ByteString body) {
        String path = path(request.uri());
        if (!path.startsWith("/v3")) return probe(request);
        MethodDescriptor<?, ? extends Message> method =
                METHODS.get(PREFIX.matcher(path).replaceFirst(""));
        if (method == null)
            throw new HttpRefusal(HttpResponseStatus.NOT_FOUND, "etcd has no such call");
        if (!request.method().equals(HttpMethod.POST)) throw HttpRefusal.wrongMethod("POST");
        return call(method, request, body);
    }

    private static <Q, A extends Message> Call<Q, A> call(
            MethodDescriptor<Q, A> method, HttpRequest request, ByteString body) {
        var type = (MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller();
        List<Message> requests = JsonRequests.read(body, (Message) type.getMessagePrototype());
        if (requests.size() > 1 && method.getType().clientSendsOneMessage())
            throw HttpRefusal.invalid("this call takes one JSON object");
        if (requests.stream()
                .anyMatch(message -> message.getSerializedSize() > Limits.COMMAND_BYTES_MAX))
            throw HttpRefusal.invalid("etcdserver: request is too large");
        OptionalLong timeoutNanos =
                HttpApi.header(request, "grpc-timeout").stream()
                        .mapToLong(EtcdJsonApi::nanos)
                        .findAny();
        List<Q> messages = requests.stream().map(type.getMessageClass()::cast).toList();
        return new Call<>(
                new LocalClient.Request<>(method, headers(request), timeoutNanos, messages),
                new Results<>(method, new RangeWriter()));
    }

    private static Metadata headers(HttpRequest request) {
        Metadata headers = HttpApi.withCredential(request);
        for (String name : List.of("token", "hasleader", KeyspaceHeader.KEY.name())) {
            var key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
            HttpApi.header(request, "grpc-metadata-" + name)
                    .ifPresent(value -> headers.put(key, value));
        }
        return headers;
    }

    private static long nanos(String timeout) {
        if (!timeout.matches("[0-9]{1,8}[numSMH]"))
            throw HttpRefusal.invalid("Grpc-Timeout is a number and a unit, such as 500m or 2S");
        int last = timeout.length() - 1;
        TimeUnit unit =
                switch (timeout.charAt(last)) {
                    case 'n' -> TimeUnit.NANOSECONDS;
                    case 'u' -> TimeUnit.MICROSECONDS;
                    case 'm' -> TimeUnit.MILLISECONDS;
                    case 'S' -> TimeUnit.SECONDS;
                    case 'M' -> TimeUnit.MINUTES;
                    default -> TimeUnit.HOURS;
                };
        return unit.toNanos(Long.parseLong(timeout.substring(0, last)));
    }

    @Override
    public void refuse(HttpRefusal why, ResponseWriter out) {
        Code code =
                switch (why.status().code()) {
                    case 403 -> Code.PERMISSION_DENIED;
                    case 404 -> Code.NOT_FOUND;
                    case 405 -> Code.UNIMPLEMENTED;
                    case 408 -> Code.CANCELLED;
                    case 429 -> Code.RESOURCE_EXHAUSTED;
                    case 503 -> Code.UNAVAILABLE;
                    default -> Code.INVALID_ARGUMENT;
                };
        why.addTo(error(why.status(), code.getNumber(), why.getMessage(), out));
    }

    private static HttpHeaders error(
            HttpResponseStatus status, int code, String message, ResponseWriter out) {
        HttpHeaders headers = out.begin(status, ResponseWriter.JSON);
        out.text("{\"error\":")
                .string(message)
                .text(",\"message\":")
                .string(message)
                .text(",\"code\":" + code + "}");
        return headers;
    }

    private static HttpResponseStatus httpStatus(Status status) {
        return HttpResponseStatus.valueOf(
                switch (Code.forNumber(status.getCode())) {
                    case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
                    case UNAUTHENTICATED -> 401;
                    case PERMISSION_DENIED -> 403;
                    case NOT_FOUND -> 404;
                    case ALREADY_EXISTS, ABORTED -> 409;
                    case RESOURCE_EXHAUSTED -> 429;
                    case UNIMPLEMENTED -> 501;
                    case UNAVAILABLE -> 503;
                    case DEADLINE_EXCEEDED -> 504;
                    default -> 500;
                });
    }

    /** Writes a call's result as one JSON object, or for a stream one line per response. */
    private record Results<A extends Message>(MethodDescriptor<?, A> method, RangeWriter ranges)
            implements Responder<A> {

        @Override
        public boolean writesParts() {
            return method.equals(KVGrpc.getRangeMethod());
        }

        @Override
        public boolean hasMoreParts() {
            return ranges.hasMoreParts();
        }

        @Override
        public void respond(A response, ResponseWriter out) {
            if (response instanceof Etcd.RangeResponse range) {
                ranges.write(range, out);
                return;
            }
            if (!out.isStreaming()) out.begin(HttpResponseStatus.OK, ResponseWriter.JSON);
            if (method.getType().serverSendsOneMessage()) {
                out.json(RangeWriter.decoded(response));
                return;
            }
            out.text("{\"result\":").json(response).text("}\n").stream();
        }

        @Override
        public void fail(Status status, ResponseWriter out) {
            HttpResponseStatus http = httpStatus(status);
            if (method.getType().serverSendsOneMessage()) {
                if (out.isStreaming()) out.abort();
                else error(http, status.getCode(), status.getMessage(), out);
                return;
            }
            if (!out.isStreaming()) out.begin(http, ResponseWriter.JSON);
            out.text(
                            "{\"error\":{\"grpc_code\":%d,\"http_code\":%d,\"message\":"
                                    .formatted(status.getCode(), http.code()))
                    .string(status.getMessage())
                    .text(",\"http_status\":")
                    .string(http.reasonPhrase())
                    .text("}}\n");
        }
    }

    private Call<?, ?> probe(HttpRequest request) {
        boolean isVersion = path(request.uri()).equals("/version");
        boolean isSerializable = request.uri().matches(".*[?&]serializable=true(&.*)?");
        var check = List.of(HealthCheckRequest.getDefaultInstance());
        return new Call<>(
                new LocalClient.Request<>(
                        HealthGrpc.getCheckMethod(), headers(request), OptionalLong.empty(), check),
                new Probe(isVersion, isSerializable, isCatchingUp.getAsBoolean(), version));
    }

    /**
     * Answers {@code /version} and {@code /health}. Like gRPC's health check, these endpoints need
     * no credential.
     *
     * @param isSerializable whether the URL has {@code serializable=true}. If so, {@code /health}
     *     reports this member as healthy whenever it can respond, even without a leader
     */
    private record Probe(
            boolean isVersion, boolean isSerializable, boolean isCatchingUp, String version)
            implements Responder<HealthCheckResponse> {

        @Override
        public void respond(HealthCheckResponse health, ResponseWriter out) {
            if (isVersion) {
                String cluster = version.replaceFirst("[0-9]+$", "0");
                out.begin(HttpResponseStatus.OK, ResponseWriter.JSON);
                out.text(
                        "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
                                .formatted(version, cluster));
                return;
            }
            boolean isHealthy = health.getStatus() == HealthCheckResponse.ServingStatus.SERVING;
            boolean isServing = isSerializable || (isHealthy && !isCatchingUp);
            var status = isServing ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
            out.begin(status, ResponseWriter.JSON);
            out.text("{\"health\":\"" + isServing + "\"}");
        }

        @Override
        public void fail(Status status, ResponseWriter out) {
            error(httpStatus(status), status.getCode(), status.getMessage(), out);
        }
    }
}
