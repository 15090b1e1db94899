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
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the addresses of a host name for gRPC, which asks whenever it has no connection. gRPC's own
 * lookup would return addresses that are up to 30 seconds old.
 */
final class GrpcNameResolver extends NameResolver {

    private static final String SCHEME = "quorate";

    /** The key under which a channel passes its DNS lookup to gRPC's name resolver. */
    static final Args.Key<EndpointName> NAMES = Args.Key.create("quorate-names");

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
    static String target(Address name) {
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

    /**
     * Starts a lookup, unless one is running. gRPC runs this class's methods one at a time, in its
     * synchronization context; only {@link #resolve} runs outside it.
     */
    @Override
    public void refresh() {
        if (isResolving) return;
        isResolving = true;
        args.getOffloadExecutor().execute(this::resolve);
    }

    private void resolve() {
        StatusOr<List<EquivalentAddressGroup>> found;
        try {
            var groups = new ArrayList<EquivalentAddressGroup>();
            for (InetAddress host : args.getArg(NAMES).find(name))
                groups.add(new EquivalentAddressGroup(new InetSocketAddress(host, name.port())));
            found = StatusOr.fromValue(groups);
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
