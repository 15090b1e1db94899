import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The third-party notices: each library with its licences, then the texts that the jars carry. */
final class Notices {

    private static final Pattern LEGAL_FILE =
            Pattern.compile("(?i)(?!.*\\.class$)(.*/)?[^/]*(LICEN[CS]E|NOTICE|COPYING)[^/]*");

    private Notices() {}

    static String of(List<Library> libraries) throws IOException {
        var notices =
                new StringBuilder(
                        """
                        Third-party notices

                        The Java runtime in runtime/ has its licences and notices in runtime/legal/.
                        These libraries are in lib/ and lib/s3/. Native code has moved to lib/native/.

                        """);
        Map<String, List<String>> filesByText = new LinkedHashMap<>();
        for (Library library : libraries) {
            notices.append("%s (%s)\n".formatted(library.jar().getFileName(), library.group()));
            for (Library.Licence licence : library.licences()) {
                notices.append("    " + (licence.name() + " " + licence.url()).strip() + "\n");
            }
            try (var jar = new ZipFile(library.jar().toFile())) {
                for (ZipEntry entry : jar.stream().toList()) {
                    if (!LEGAL_FILE.matcher(entry.getName()).matches()) continue;
                    String text = new String(jar.getInputStream(entry).readAllBytes(), UTF_8);
                    filesByText
                            .computeIfAbsent(text, _ -> new ArrayList<>())
                            .add(library.jar().getFileName() + ": " + entry.getName());
                }
            }
        }
        filesByText.forEach((text, files) ->
                notices.append(
                        "\n%s\n%s\n\n%s\n"
                                .formatted("=".repeat(80), String.join("\n", files), text)));
        return notices.toString();
    }
}
