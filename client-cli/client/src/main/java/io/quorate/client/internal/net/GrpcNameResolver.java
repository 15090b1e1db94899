package io.quorate.client.internal.net;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.quorate.wire.Address;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds the addresses of a host name for gRPC, which asks whenever it has no connection. gRPC's own
 * lookup would return addresses that are up to 30 seconds old.
 */
public final class GrpcNameResolver extends NameResolver {

    private static final String SCHEME = "quorate";

    /** The resolver argument that carries a channel's name lookup. */
    public static final Args.Key<Names> NAMES = Args.Key.create("quorate-names");

    /** Looks a name up. */
    public interface Names {

        /** The addresses of a name, the best first. May block. */
        List<InetAddress> find(Address name) throws UnknownHostException;

        /**
         * Bypasses DNS caches from now on, because an address of the name has stopped answering.
         */
        void bypassCache();
    }

    /**
     * Falls back on the addresses that a channel's name had last. A failed lookup would close a
     * healthy connection, or leave the channel without one when it connects again. Thread-safe.
     */
    public static final class LastKnown implements Names {

        private final Names names;
        private volatile List<InetAddress> last = List.of();

        public LastKnown(Names names) {
            this.names = names;
        }

        @Override
        public List<InetAddress> find(Address name) throws UnknownHostException {
            try {
                last = names.find(name);
            } catch (UnknownHostException | RuntimeException unknown) {
                if (last.isEmpty()) throw unknown;
            }
            return last;
        }

        @Override
        public void bypassCache() {
            names.bypassCache();
        }
    }

    static {
        NameResolverRegistry.getDefaultRegistry().register(new Provider());
    }

    private final Address name;
    private final Args args;
    private Listener2 listener;
    private boolean isResolving;

    private GrpcNameResolver(Address name, Args args) {
        this.name = name;
        this.args = args;
    }

    /** The gRPC target URI that selects this resolver for a name. */
    public static String target(Address name) {
        return SCHEME + ":///" + name;
    }

    @Override
    public String getServiceAuthority() {
        return name.toString();
    }

    @Override
    public void start(Listener2 resultListener) {
        listener = resultListener;
        refresh();
    }

    /** Runs in gRPC's synchronization context, like everything but {@link #resolve}. */
    @Override
    public void refresh() {
        if (isResolving) return;
        isResolving = true;
        args.getOffloadExecutor().execute(this::resolve);
    }

    private void resolve() {
        StatusOr<List<EquivalentAddressGroup>> found;
        try {
            found =
                    StatusOr.fromValue(
                            args.getArg(NAMES).find(name).stream()
                                    .map(host -> new InetSocketAddress(host, name.port()))
                                    .map(EquivalentAddressGroup::new)
                                    .collect(Collectors.toList()));
        } catch (UnknownHostException | RuntimeException unknown) {
            found = StatusOr.fromStatus(Status.UNAVAILABLE.withCause(unknown));
        }
        var result = ResolutionResult.newBuilder().setAddressesOrError(found).build();
        args.getSynchronizationContext().execute(() -> publish(result));
    }

    private void publish(ResolutionResult result) {
        isResolving = false;
        listener.onResult2(result);
    }

    @Override
    public void shutdown() {}

    private static final class Provider extends NameResolverProvider {

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /** The lowest priority, so that gRPC's own resolver stays the default for other targets. */
        @Override
        protected int priority() {
            return 0;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        public NameResolver newNameResolver(URI target, Args args) {
            return new GrpcNameResolver(Address.parse(target.getPath().substring(1)), args);
        }
    }
}
