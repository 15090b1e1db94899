package io.quorate.deploy.rivals;

import java.nio.file.Path;
import java.util.List;

/** A node's command-line arguments. Each list holds one address per cluster member. */
record NodeArguments(
        int index,
        Path directory,
        List<String> clients,
        List<String> peers,
        List<String> elections) {
    static NodeArguments of(String[] words) {
        return new NodeArguments(
                Integer.parseInt(words[0]),
                Path.of(words[1]),
                List.of(words[2].split(",")),
                List.of(words[3].split(",")),
                List.of(words[4].split(",")));
    }
}
