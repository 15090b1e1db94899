import java.util.List;

/** The platform of a distribution. It is the host's, because the Java runtime is the host's. */
enum Platform {
    X86_64("linux-x86_64", "linux64", "x86_64"),
    AARCH64("linux-aarch64", "linux-aarch64", "aarch_64");

    private final String label;
    private final String rocksDbSuffix;
    private final String nettySuffix;

    Platform(String label, String rocksDbSuffix, String nettySuffix) {
        this.label = label;
        this.rocksDbSuffix = rocksDbSuffix;
        this.nettySuffix = nettySuffix;
    }

    static Platform ofHost() {
        String host = System.getProperty("os.name") + " on " + System.getProperty("os.arch");
        return switch (host) {
            case "Linux on amd64" -> X86_64;
            case "Linux on aarch64" -> AARCH64;
            default ->
                    throw new IllegalStateException(
                            "The distribution needs Linux on x86-64 or aarch64, and this is "
                                    + host
                                    + ". Use 'docker compose up --build'.");
        };
    }

    /** What the archive's name calls it. */
    String label() {
        return label;
    }

    List<String> nativeLibraries() {
        return List.of(
                "librocksdbjni-" + rocksDbSuffix + ".so",
                "libnetty_transport_native_epoll_" + nettySuffix + ".so",
                "libio_grpc_netty_shaded_netty_transport_native_epoll_" + nettySuffix + ".so");
    }
}
