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
 * Gives the tests of JUnit 5 or 6 a running cluster, as a parameter of type {@link QuorateCluster}.
 * The tests of a class and of its nested classes share one cluster if the class has the extension
 * or keeps it in a static field. If a test method or an instance field has it, each test gets a
 * cluster of its own.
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

    /** Closes the cluster started for this test or class, but not that of an enclosing one. */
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
