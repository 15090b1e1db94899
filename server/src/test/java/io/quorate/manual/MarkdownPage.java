package io.quorate.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** A page in Markdown. */
record MarkdownPage(Path file, List<String> lines) {

    private static final String FENCE = "```";
    private static final String PROMPT = "$ ";

    /** In a console's output, the mark of a command that the page shows because it is wrong. */
    private static final String REFUSED = "# exit code 2";

    static MarkdownPage read(Path file) throws IOException {
        return new MarkdownPage(file, Files.readAllLines(file));
    }

    String name() {
        return file.getFileName().toString();
    }

    /** The anchors of the headings, as GitHub makes them. */
    Set<String> anchors() {
        var anchors = new HashSet<String>();
        boolean isFenced = false;
        for (String line : lines) {
            if (line.strip().startsWith(FENCE)) isFenced = !isFenced;
            if (isFenced || !line.matches("#{1,6} .*")) continue;
            String text = line.replaceFirst("#+ +", "").replaceAll("]\\([^)]*\\)", "").strip();
            String anchor =
                    text.toLowerCase(Locale.ROOT)
                            .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                            .replace(' ', '-');
            String unique = anchor;
            for (int i = 1; !anchors.add(unique); i++) unique = anchor + "-" + i;
        }
        return anchors;
    }

    /** The commands of all blocks that are marked as {@code sh} or {@code console}. */
    List<ScriptParser.Command> commands() {
        var script = new ScriptParser();
        String language = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.startsWith(FENCE)) {
                language = language.isEmpty() ? line.substring(FENCE.length()) + " " : "";
            } else if (language.startsWith("sh ")) {
                script.read(i + 1, line);
            } else if (language.startsWith("console ") && line.startsWith(PROMPT)) {
                if (!isRefused(i)) script.read(i + 1, line.substring(PROMPT.length()));
            }
        }
        return script.commands();
    }

    private boolean isRefused(int command) {
        for (int i = command + 1; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.equals(REFUSED)) return true;
            if (line.startsWith(PROMPT) || line.startsWith(FENCE)) return false;
        }
        return false;
    }
}
