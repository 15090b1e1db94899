package io.quorate.boot.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The page of kvd's flags is made from {@link Setting}. {@code -Dflags.write=true} writes it. */
final class FlagsPageTest {

    private static final Path PAGE = Path.of("../docs/operators/flags.md");
    private static final String MARK = "<!-- FlagsPageTest generates the rest of this page. -->\n";

    @Test
    void thePageShowsEverySetting() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(MARK) + MARK.length()) + reference();
        if (Boolean.getBoolean("flags.write")) Files.writeString(PAGE, expected);
        else assertEquals(expected, page, "run this test with -Dflags.write=true");
    }

    private static String reference() {
        var text = new StringBuilder();
        for (Setting.Group group : Setting.Group.values()) {
            text.append("\n## ").append(group.heading()).append("\n\n");
            for (Setting setting : Setting.values()) {
                if (setting.group() == group) text.append(line(setting));
            }
        }
        return text.toString();
    }

    private static String line(Setting setting) {
        String fixedDefault =
                setting.defaultValue()
                        .filter(_ -> !setting.help().contains("Default:"))
                        .map(" Default: `%s`."::formatted)
                        .orElse("");
        return "- `%s %s`: %s%s\n"
                .formatted(setting.flag(), setting.placeholder(), setting.help(), fixedDefault);
    }
}
