import java.io.IOException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/** The distribution's software bill of materials in CycloneDX 1.5: its runtime and libraries. */
final class Sbom {

    private Sbom() {}

    static String of(String version, List<Library> libraries) throws IOException {
        var components = new StringJoiner(",\n");
        components.add(
                """
                {"type": "platform", "name": "openjdk", "version": %s, "publisher": %s}\
                """
                        .formatted(
                                quote(Runtime.version().toString()),
                                quote(System.getProperty("java.vendor"))));
        for (Library library : libraries) components.add(component(library));
        return """
        {
          "bomFormat": "CycloneDX",
          "specVersion": "1.5",
          "version": 1,
          "metadata": {"component": {"type": "application", "name": "quorate", "version": %s,
            "licenses": [{"license": {"id": "Apache-2.0"}}]}},
          "components": [
        %s  ]
        }
        """
                .formatted(quote(version), components.toString().indent(4));
    }

    private static String component(Library library) throws IOException {
        String purl =
                "pkg:maven/" + library.group() + "/" + library.artifact() + "@" + library.version();
        String licences =
                library.licences().stream()
                        .map(licence -> "{\"license\": {\"name\": " + quote(licence.name()) + "}}")
                        .collect(Collectors.joining(", "));
        return """
        {"type": "library", "group": %s, "name": %s, "version": %s,
          "purl": %s,
          "hashes": [{"alg": "SHA-256", "content": "%s"}],
          "licenses": [%s]}\
        """
                .formatted(
                        quote(library.group()),
                        quote(library.artifact()),
                        quote(library.version()),
                        quote(purl),
                        sha256(library),
                        licences);
    }

    private static String sha256(Library library) throws IOException {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(Files.readAllBytes(library.jar())));
        } catch (NoSuchAlgorithmException everyJdkHasIt) {
            throw new AssertionError(everyJdkHasIt);
        }
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
