package io.quorate.auth;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.quorate.v1.AccessOptions;
import io.quorate.v1.AccessPolicy;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The policy of each method, from the option {@code access} in its proto file. */
public final class Policies {

    private final Map<String, AccessPolicy> byMethod = new HashMap<>();

    /**
     * @throws IllegalStateException if a method has no policy
     */
    public Policies(Collection<ServiceDescriptor> services) {
        for (ServiceDescriptor service : services) {
            for (MethodDescriptor<?, ?> method : service.getMethods()) {
                byMethod.put(method.getFullMethodName(), declared(method));
            }
        }
    }

    private static AccessPolicy declared(MethodDescriptor<?, ?> method) {
        // The proto files of the health and reflection services are gRPC's.
        if (HealthGrpc.SERVICE_NAME.equals(method.getServiceName()))
            return AccessPolicy.ACCESS_OPEN;
        if (method.getFullMethodName().startsWith("grpc.reflection."))
            return AccessPolicy.ACCESS_SIGNED_IN;
        if (method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
            AccessPolicy policy =
                    schema.getMethodDescriptor().getOptions().getExtension(AccessOptions.access);
            if (policy != AccessPolicy.ACCESS_POLICY_UNSPECIFIED) return policy;
        }
        throw new IllegalStateException(method.getFullMethodName() + " has no option (access)");
    }

    AccessPolicy of(MethodDescriptor<?, ?> method) {
        return byMethod.getOrDefault(
                method.getFullMethodName(), AccessPolicy.ACCESS_POLICY_UNSPECIFIED);
    }

    /** Whether strangers may call a method. */
    public boolean isOpen(MethodDescriptor<?, ?> method) {
        return of(method) == AccessPolicy.ACCESS_OPEN;
    }

    /** The policies by the full names of their methods. */
    public Map<String, AccessPolicy> all() {
        return new TreeMap<>(byMethod);
    }
}
