package io.quorate.api.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.quorate.api.LocalClient;
import io.quorate.call.WireKeys;
import io.quorate.core.command.Limits;
import io.quorate.v1.Compare;
import io.quorate.v1.ConsistencyLevel;
import io.quorate.v1.DeleteRequest;
import io.quorate.v1.GetRequest;
import io.quorate.v1.KeyRange;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.RangeContent;
import io.quorate.v1.RangeRequest;
import io.quorate.v1.Relation;
import io.quorate.v1.RequestContext;
import io.quorate.v1.TxnDelete;
import io.quorate.v1.TxnOperation;
import io.quorate.v1.TxnPut;
import io.quorate.v1.TxnRequest;
import io.quorate.v1.WatchGrpc;
import io.quorate.v1.WatchRequest;
import io.quorate.wire.GroupHeader;
import io.quorate.wire.TokenText;

import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The routes under {@code /v1}. Translates each HTTP request into a call of Quorate's API, which
 * {@link Exchange} then makes. See {@code docs/users/openapi.yaml}.
 */
record KeyApi(Predicate<String> isOwnHost) implements HttpApi {

    private static final Pattern PATH =
            Pattern.compile("/v1/(?:kv/([^/]+)/(.*)|(range|watch)/([^/]+))", Pattern.DOTALL);

    private static final Map<String, ConsistencyLevel> LEVELS =
            Map.ofEntries(
                    Map.entry("linearizable", ConsistencyLevel.LINEARIZABLE),
                    Map.entry("session", ConsistencyLevel.SESSION),
                    Map.entry("bounded", ConsistencyLevel.BOUNDED),
                    Map.entry("eventual", ConsistencyLevel.EVENTUAL));

    private static final Map<String, RangeContent> CONTENTS =
            Map.ofEntries(
                    Map.entry("values", RangeContent.RANGE_CONTENT_UNSPECIFIED),
                    Map.entry("keys", RangeContent.RANGE_CONTENT_KEYS),
                    Map.entry("count", RangeContent.RANGE_CONTENT_COUNT));

    /** How often an idle watch sends a progress event, which keeps proxies from closing it. */
    private static final long PROGRESS_MILLIS = 15_000;

    @Override
    public int bodyBytesMax() {
        return Limits.VALUE_BYTES_MAX;
    }

    @Override
    public void refuse(HttpRefusal why, ResponseWriter out) {
        KeyResponses.refuse(why, out);
    }

    @Override
    public Call<?, ?> translate(HttpRequest request, ByteString body) {
        var query = new Parameters(request.uri());
        Matcher path = PATH.matcher(query.path());
        if (!path.matches())
            throw new HttpRefusal(
                    HttpResponseStatus.NOT_FOUND,
                    "the paths are /v1/kv/KEYSPACE/KEY, /v1/range/KEYSPACE and /v1/watch/KEYSPACE");
        if (!isOwnHost.test(request.headers().get("host", "localhost")))
            throw new HttpRefusal(
                    HttpResponseStatus.FORBIDDEN,
                    "without TLS, the Host header must be an IP address,"
                            + " localhost, this member's name, or one of its --http-hosts");
        UnsupportedHeaders.refuse(request);
        boolean isOfKey = path.group(1) != null;
        var translation = new Translation(request, query, isOfKey ? path.group(1) : path.group(4));
        Call<?, ?> call =
                switch (request.method().name() + " " + (isOfKey ? "kv" : path.group(3))) {
                    case "GET kv" -> translation.get(Parameters.bytes(path.group(2)));
                    case "PUT kv" -> translation.put(Parameters.bytes(path.group(2)), body);
                    case "DELETE kv" -> translation.delete(Parameters.bytes(path.group(2)));
                    case "GET range" -> translation.range();
                    case "GET watch" -> translation.watch();
                    default -> throw HttpRefusal.wrongMethod(isOfKey ? "GET, PUT, DELETE" : "GET");
                };
        query.refuseRest();
        return call;
    }

    private record Translation(HttpRequest request, Parameters query, String keyspace) {

        Call<?, ?> get(ByteString key) {
            var get = GetRequest.newBuilder().setContext(ofRead()).setKey(key);
            return call(KvGrpc.getGetMethod(), get.build(), KeyResponses.GET);
        }

        Call<?, ?> put(ByteString key, ByteString value) {
            long ttlMs = query.number("ttl_ms").orElse(0L);
            List<Compare> conditions = conditions(key);
            if (!conditions.isEmpty()) {
                var put = TxnPut.newBuilder().setKey(key).setValue(value).setTtlMs(ttlMs);
                return conditional(conditions, TxnOperation.newBuilder().setPut(put));
            }
            var put = PutRequest.newBuilder().setKey(key).setValue(value).setTtlMs(ttlMs);
            return call(KvGrpc.getPutMethod(), put.setContext(ofWrite()).build(), KeyResponses.PUT);
        }

        Call<?, ?> delete(ByteString key) {
            List<Compare> conditions = conditions(key);
            if (!conditions.isEmpty())
                return conditional(
                        conditions,
                        TxnOperation.newBuilder().setDelete(TxnDelete.newBuilder().setKey(key)));
            var delete = DeleteRequest.newBuilder().setContext(ofWrite()).setKey(key);
            return call(KvGrpc.getDeleteMethod(), delete.build(), KeyResponses.DELETE);
        }

        private Call<?, ?> conditional(List<Compare> conditions, TxnOperation.Builder write) {
            var txn = TxnRequest.newBuilder().setContext(ofWrite());
            txn.getTxnBuilder().addAllCompares(conditions).addSuccess(write);
            return call(KvGrpc.getTxnMethod(), txn.build(), KeyResponses.CONDITIONAL);
        }

        /** The compares for If-Match and If-None-Match. A key's ETag is its mod revision. */
        private List<Compare> conditions(ByteString key) {
            return Stream.concat(
                            header("If-Match").map(Translation::matching).stream(),
                            header("If-None-Match").map(Translation::absent).stream())
                    .map(compare -> compare.setKey(key).build())
                    .toList();
        }

        private static Compare.Builder matching(String tag) {
            if (tag.equals("*")) return modRevision(Relation.GREATER, 0);
            String unquoted = tag.replaceFirst("^\"(.*)\"$", "$1");
            return modRevision(Relation.EQUAL, Parameters.number("If-Match", unquoted));
        }

        private static Compare.Builder absent(String tag) {
            if (!tag.equals("*")) throw HttpRefusal.invalid("If-None-Match takes only *");
            return modRevision(Relation.EQUAL, 0);
        }

        private static Compare.Builder modRevision(Relation relation, long revision) {
            return Compare.newBuilder().setRelation(relation).setModRevision(revision);
        }

        Call<?, ?> range() {
            Optional<ByteString> prefix = query.key("prefix");
            KeyRange keys = keys(prefix);
            var range = RangeRequest.newBuilder().setContext(ofRead());
            range.setStart(keys.getStart()).setEnd(keys.getEnd());
            query.key("token").ifPresent(range.getContextBuilder()::setRevisions);
            query.number("limit").ifPresent(range::setLimit);
            query.key("delimiter").ifPresent(range::setDelimiter);
            range.setPrefixBytes(prefix.map(ByteString::size).orElse(0));
            query.choice("content", CONTENTS).ifPresent(range::setContent);
            return call(group(), KvGrpc.getRangeMethod(), range.build(), new KeyResponses.Pages());
        }

        Call<?, ?> watch() {
            var watch =
                    WatchRequest.newBuilder().setContext(ofRead()).setProgressMs(PROGRESS_MILLIS);
            query.number("from_revision").ifPresent(watch::setFromRevision);
            query.choice("previous", Map.of("true", true, "false", false))
                    .ifPresent(watch::setPrevious);
            query.key("after").ifPresent(watch.getContextBuilder()::setRevisions);
            header("Last-Event-ID").ifPresent(id -> resume(watch, id));
            query.key("key")
                    .ifPresentOrElse(
                            watch::setKey, () -> watch.setRange(keys(query.key("prefix"))));
            return call(
                    group(), WatchGrpc.getWatchMethod(), watch.build(), new KeyResponses.Events());
        }

        /**
         * The consensus group to which a range read or watch is sent: the {@code group} query
         * parameter, or by default the keyspace's current group.
         *
         * <p>To resume a read or watch, a client passes the group from its last response. This
         * makes the request fail if the keyspace has been deleted and recreated in another group.
         * Otherwise the client would continue in the new keyspace without noticing.
         */
        private String group() {
            return query.number("group").map(String::valueOf).orElse(GroupHeader.AUTO);
        }

        /**
         * Resumes a watch after the event named by the Last-Event-ID header. The id is a revision
         * or, for a partitioned keyspace, an opaque string that encodes the partitions' revisions.
         */
        private static void resume(WatchRequest.Builder watch, String id) {
            ByteString token = ByteString.copyFromUtf8(id);
            if (TokenText.isText(token)) watch.getContextBuilder().setRevisions(token);
            else watch.setFromRevision(Parameters.number("Last-Event-ID", id) + 1);
        }

        private KeyRange keys(Optional<ByteString> prefix) {
            var range = KeyRange.newBuilder();
            prefix.ifPresentOrElse(
                    start -> range.setStart(start).setEnd(WireKeys.endOf(start)),
                    () -> query.key("end").ifPresent(range::setEnd));
            // A start key may be combined with a prefix: clients use it to ask for the next page.
            Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
            query.key("start")
                    .filter(start -> order.compare(start, range.getStart()) > 0)
                    .ifPresent(range::setStart);
            return range.build();
        }

        private RequestContext.Builder ofRead() {
            RequestContext.Builder context = context();
            query.number("max_staleness_ms")
                    .ifPresent(
                            ms -> context.setMaxStalenessMs(ms).setLevel(ConsistencyLevel.BOUNDED));
            query.choice("level", LEVELS).ifPresent(context::setLevel);
            query.number("revision")
                    .ifPresent(revision ->
                            context.setAtRevision(revision)
                                    .setLevel(ConsistencyLevel.AT_REVISION)
                                    .clearSessionToken());
            return context;
        }

        private RequestContext.Builder ofWrite() {
            RequestContext.Builder context = context();
            replicas("w").ifPresent(w -> context.getQuorumBuilder().setW(w));
            header(KeyResponses.CONTEXT)
                    .ifPresent(text -> context.getQuorumBuilder().setContext(causalContext(text)));
            return context;
        }

        private static ByteString causalContext(String base64) {
            try {
                return ByteString.copyFrom(Base64.getDecoder().decode(base64));
            } catch (IllegalArgumentException malformed) {
                throw HttpRefusal.invalid(KeyResponses.CONTEXT + " is no valid base64");
            }
        }

        private RequestContext.Builder context() {
            var context =
                    RequestContext.newBuilder()
                            .setKnowsPartitions(true)
                            .setKeyspace(Parameters.bytes(keyspace).toStringUtf8());
            replicas("r").ifPresent(r -> context.getQuorumBuilder().setR(r));
            header(KeyResponses.SESSION)
                    .map(Translation::sessionToken)
                    .ifPresent(token ->
                            context.setLevel(ConsistencyLevel.SESSION).setSessionToken(token));
            return context;
        }

        private static ByteString sessionToken(String text) {
            try {
                return text.equals("new") ? ByteString.EMPTY : TokenText.decode(text);
            } catch (IllegalArgumentException malformed) {
                throw HttpRefusal.invalid(
                        KeyResponses.SESSION
                                + " is neither 'new' nor a token: "
                                + malformed.getMessage());
            }
        }

        private Optional<Integer> replicas(String name) {
            return query.number(name).map(count -> (int) Math.min(count, Integer.MAX_VALUE));
        }

        private Optional<String> header(String name) {
            return Optional.ofNullable(request.headers().get(name));
        }

        private <Q, A extends Message> Call<Q, A> call(
                MethodDescriptor<Q, A> method, Q message, Responder<A> responder) {
            return call(GroupHeader.AUTO, method, message, responder);
        }

        private <Q, A extends Message> Call<Q, A> call(
                String group, MethodDescriptor<Q, A> method, Q message, Responder<A> responder) {
            Metadata headers = HttpApi.withCredential(request);
            headers.put(GroupHeader.KEY, group);
            OptionalLong timeoutNanos =
                    query.number("timeout_ms").stream()
                            .mapToLong(ms -> TimeUnit.MILLISECONDS.toNanos(Math.max(1, ms)))
                            .findAny();
            return new Call<>(
                    new LocalClient.Request<>(method, headers, timeoutNanos, List.of(message)),
                    responder);
        }
    }
}
