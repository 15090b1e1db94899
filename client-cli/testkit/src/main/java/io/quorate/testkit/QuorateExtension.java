package io.quorate.testkit;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gives JUnit 5 or 6 tests a running cluster, as a parameter of type {@link QuorateCluster}. If the
 * extension is registered on a class or in a static field, all tests of that class and its nested
 * classes share one cluster. If it is registered on a test method or in an instance field, each
 * test gets its own cluster.
 */
public final class QuorateExtension
        implements BeforeAllCallback,
                BeforeEachCallback,
                ParameterResolver,
                AfterEachCallback,
                AfterAllCallback {

    private static final Namespace CLUSTERS = Namespace.create(QuorateExtension.class);

    private final Supplier<QuorateCluster> start;

    /** Starts clusters of three members, as {@link QuorateCluster#ofThree()} does. */
    public QuorateExtension() {
        this(QuorateCluster::ofThree);
    }

    /** Starts each cluster with the given factory, such as {@code QuorateCluster::ofOne}. */
    public QuorateExtension(Supplier<QuorateCluster> start) {
        this.start = start;
    }

    /** The cluster of this test or class, or of an enclosing one. Starts one if there is none. */
    private QuorateCluster cluster(ExtensionContext context) {
        Store store = context.getStore(CLUSTERS);
        if (store.get(this) == null) store.put(this, start.get());
        return store.get(this, QuorateCluster.class);
    }

    /** Closes the cluster started for this test or class. An enclosing class's cluster stays up. */
    private void end(ExtensionContext context) {
        Optional.ofNullable(context.getStore(CLUSTERS).remove(this, QuorateCluster.class))
                .ifPresent(QuorateCluster::close);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        cluster(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == QuorateCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        end(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        end(context);
    }
}
