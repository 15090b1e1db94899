package io.quorate.deploy.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.KvdNode;
import io.quorate.deploy.harness.LocalCluster;
import io.quorate.deploy.harness.NodeEnvironment;
import io.quorate.deploy.harness.SystemCommands;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The commands of {@code docs/operators/upgrading.md} that replace one release by another. */
class UpgradeInPlaceIT {

    private static final String RESTART = "systemctl restart kvd";

    /** All of the commands but the restart, in another directory than /opt. */
    private static String recipe(Path opt) throws IOException {
        String page =
                Files.readString(Distribution.project().resolve("docs/operators/upgrading.md"));
        int begin = page.indexOf("tar --extract", page.indexOf("## Upgrade a cluster"));
        String commands = page.substring(begin, page.indexOf("```", begin));
        assertTrue(commands.endsWith(RESTART + "\n"), commands);
        return commands.replace(RESTART, "").replace("/opt", opt.toString());
    }

    @Test
    @Timeout(300)
    void aNodeGoesOnWhileItsReleaseIsReplacedAndIsTheNewOneWhenItIsRestarted() throws IOException {
        Path opt = Distribution.freshDirectory("upgrade-in-place-opt");
        Matcher archive =
                Pattern.compile("(quorate-[\\d.]+)-linux-\\w+\\.tar\\.gz").matcher(recipe(opt));
        assertTrue(archive.find(), "the page names no archive");
        String next = archive.group(1);
        Path old = opt.resolve("quorate-old");
        SystemCommands.run("cp", "-r", Distribution.home().toString(), old.toString());
        Files.createSymbolicLink(opt.resolve("quorate"), Path.of("quorate-old"));
        SystemCommands.run(
                "tar",
                "--create",
                "--file=" + opt.resolve(archive.group()),
                "--directory=" + opt,
                "--transform=s,^quorate-old," + next + ",",
                "quorate-old");

        NodeEnvironment plain = NodeEnvironment.onLoopback();
        String fromLink = "shift; exec " + opt.resolve("quorate/bin/kvd") + " \"$@\"";
        var place =
                new NodeEnvironment(
                        plain.host(),
                        plain.clientPort(),
                        plain.peerPort(),
                        plain.httpPort(),
                        List.of("sh", "-c", fromLink, "sh"),
                        plain.environment(),
                        plain.dataDir());
        try (var cluster = LocalCluster.startedAt("upgrade-in-place", List.of(place))) {
            KvdNode node = cluster.nodes().getFirst();
            assertEquals(old, releaseOf(node));
            cluster.kvctl(0, "put", "k", "before");
            SystemCommands.run("sh", "-ec", "cd " + opt + "\n" + recipe(opt));
            cluster.kvctl(0, "put", "k", "meanwhile");
            cluster.packagedKvctl(0, "snapshot", "save", opt.resolve("backup").toString());
            assertEquals(0, node.terminate());
            cluster.start(node);
            node.awaitReady();
            assertEquals(opt.resolve(next), releaseOf(node));
            assertEquals("meanwhile\n", cluster.kvctl(0, "get", "k").text());
        } finally {
            Distribution.deleteTree(opt);
        }
    }

    /** The folder whose Java runs it. */
    private static Path releaseOf(KvdNode node) throws IOException {
        Path java = Path.of("/proc", Long.toString(node.pid()), "exe").toRealPath();
        return java.getParent().getParent().getParent();
    }
}
