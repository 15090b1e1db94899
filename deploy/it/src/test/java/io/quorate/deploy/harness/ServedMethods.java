package io.quorate.deploy.harness;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.quorate.v1.KvGrpc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Every method that clients can call, as the generated code lists them: a new one is among them.
 */
public final class ServedMethods {

    private static final String SUFFIX = "Grpc.class";

    private ServedMethods() {}

    public static List<MethodDescriptor<?, ?>> all() {
        try {
            Path code =
                    Path.of(
                            KvGrpc.class
                                    .getProtectionDomain()
                                    .getCodeSource()
                                    .getLocation()
                                    .toURI());
            if (Files.isDirectory(code)) return in(code);
            try (FileSystem jar = FileSystems.newFileSystem(code)) {
                return in(jar.getPath("/"));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        } catch (ReflectiveOperationException | java.net.URISyntaxException other) {
            throw new AssertionError("the generated services are not as expected", other);
        }
    }

    private static List<MethodDescriptor<?, ?>> in(Path classes)
            throws IOException, ReflectiveOperationException {
        String inPackage = KvGrpc.class.getPackageName();
        List<String> names;
        try (Stream<Path> files = Files.list(classes.resolve(inPackage.replace('.', '/')))) {
            names = files.map(file -> file.getFileName().toString()).sorted().toList();
        }
        List<MethodDescriptor<?, ?>> methods = new ArrayList<>();
        for (String name : names) {
            if (!name.endsWith(SUFFIX)) continue;
            String service = inPackage + "." + name.substring(0, name.length() - ".class".length());
            var described = Class.forName(service).getMethod("getServiceDescriptor").invoke(null);
            methods.addAll(((ServiceDescriptor) described).getMethods());
        }
        return methods;
    }
}
