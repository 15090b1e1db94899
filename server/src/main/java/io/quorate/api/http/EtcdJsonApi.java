package io.quorate.api.http;

import static java.util.Map.entry;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.rpc.Code;
import com.google.rpc.Status;

import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.core.command.Limits;
import io.quorate.etcd.AuthGrpc;
import io.quorate.etcd.ClusterGrpc;
import io.quorate.etcd.ElectionGrpc;
import io.quorate.etcd.KVGrpc;
import io.quorate.etcd.LeaseGrpc;
import io.quorate.etcd.LockGrpc;
import io.quorate.etcd.MaintenanceGrpc;
import io.quorate.etcd.WatchGrpc;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** etcd's API as JSON, as its gRPC gateway serves it. */
final class EtcdJsonApi implements HttpApi {

    /** The largest body, which fits the largest gRPC request in base64. */
    private static final int BODY_BYTES_MAX = 3 << 20;

    /** The path prefix. Older clients use v3alpha or v3beta, and {@code kv/} before lease calls. */
    private static final Pattern PREFIX = Pattern.compile("^/v3(alpha|beta)?/(kv/(?=lease/))?");

    private static final Map<String, MethodDescriptor<?, ?>> METHODS =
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

    private final String version;
    private final BooleanSupplier isCatchingUp;

    EtcdJsonApi(String version, BooleanSupplier isCatchingUp) {
        this.isCatchingUp = isCatchingUp;
        this.version = version;
    }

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
    public Call translate(HttpRequest request, ByteString body) {
        String path = path(request.uri());
        if (!path.startsWith("/v3"))
            return new Call(
                    HealthGrpc.getCheckMethod(),
                    List.of(HealthCheckRequest.getDefaultInstance()),
                    Map.of(),
                    new Probe(
                            path.equals("/version"),
                            isSerializable(request),
                            isCatchingUp.getAsBoolean(),
                            version));
        MethodDescriptor<?, ?> method = METHODS.get(PREFIX.matcher(path).replaceFirst(""));
        if (method == null)
            throw new HttpRefusal(HttpResponseStatus.NOT_FOUND, "etcd has no such call");
        if (!request.method().equals(HttpMethod.POST)) throw HttpRefusal.wrongMethod("POST");
        List<Message> requests = JsonRequests.read(body, prototype(method.getRequestMarshaller()));
        if (requests.size() > 1 && method.getType().clientSendsOneMessage())
            throw HttpRefusal.invalid("this call takes one JSON object");
        if (requests.stream().anyMatch(its -> its.getSerializedSize() > Limits.COMMAND_BYTES_MAX))
            throw HttpRefusal.invalid("etcdserver: request is too large");
        Map<String, String> metadata = new HashMap<>();
        HttpApi.copy(request, "grpc-timeout", metadata, "grpc-timeout");
        if (!metadata.getOrDefault("grpc-timeout", "1S").matches("[0-9]{1,8}[HMSmun]"))
            throw HttpRefusal.invalid("Grpc-Timeout is a number and a unit, such as 500m or 2S");
        HttpApi.copy(request, "authorization", metadata, "authorization");
        for (String key : List.of("token", "hasleader"))
            HttpApi.copy(request, "grpc-metadata-" + key, metadata, key);
        return new Call(method, requests, metadata, new Results(method));
    }

    private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
        return (Message)
                ((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype();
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
    private record Results(MethodDescriptor<?, ?> method, Optional<RangeParts> parts)
            implements Responder {

        Results(MethodDescriptor<?, ?> method) {
            this(
                    method,
                    method.equals(KVGrpc.getRangeMethod())
                            ? Optional.of(new RangeParts())
                            : Optional.empty());
        }

        @Override
        public void respond(InputStream message, ResponseWriter out) throws IOException {
            Message response =
                    prototype(method.getResponseMarshaller()).getParserForType().parseFrom(message);
            if (!out.isStreaming()) out.begin(HttpResponseStatus.OK, ResponseWriter.JSON);
            if (method.getType().serverSendsOneMessage()) {
                out.json(response);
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

    private static boolean isSerializable(HttpRequest request) {
        return request.uri().matches(".*[?&]serializable=true(&.*)?");
    }

    /**
     * Answers {@code /version} and {@code /health}. Like gRPC's health check, they need no
     * credential.
     *
     * @param isSerializable whether the probe only asks if this member responds, with or without a
     *     leader
     */
    private record Probe(
            boolean isVersion, boolean isSerializable, boolean isCatchingUp, String version)
            implements Responder {

        @Override
        public void respond(InputStream message, ResponseWriter out) throws IOException {
            boolean isServing =
                    isSerializable
                            || (!isCatchingUp
                                    && HealthCheckResponse.parseFrom(message).getStatus()
                                            == HealthCheckResponse.ServingStatus.SERVING);
            out.begin(
                    isVersion || isServing
                            ? HttpResponseStatus.OK
                            : HttpResponseStatus.SERVICE_UNAVAILABLE,
                    ResponseWriter.JSON);
            out.text(
                    isVersion
                            ? "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\"}"
                                    .formatted(version, version.replaceFirst("[0-9]+$", "0"))
                            : "{\"health\":\"" + isServing + "\"}");
        }

        @Override
        public void fail(Status status, ResponseWriter out) {
            error(httpStatus(status), status.getCode(), status.getMessage(), out);
        }
    }
}
