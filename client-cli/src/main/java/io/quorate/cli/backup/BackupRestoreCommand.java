package io.quorate.cli.backup;

import io.quorate.cli.backup.BackupStore.Entry;
import io.quorate.cli.base.Directories;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

@Command(
        name = "restore",
        description = "Fetches and checks a backup, and prints the command for each new node.",
        footer = {
            "",
            "A restore begins a new cluster. This command changes no cluster and starts no node.",
            "It takes the newest backup at DEST, which may also be a file or directory of 'kvctl",
            "snapshot save', and checks it as 'kvctl backup verify' does.",
            "",
            "The new members are those of the backup, with their addresses, zones and sites. A",
            "backup has neither the cluster's name nor its engine.",
            "",
            "For one keyspace, see 'kvctl keyspace restore'.",
            "",
            "Examples:",
            "  kvctl backup restore /mnt/backups",
            "  kvctl backup restore s3://backups/prod /srv/backup.qs --identity key.txt",
            "  kvctl backup restore backup.qs --initial-cluster n1=127.0.0.1:7201"
        })
final class BackupRestoreCommand extends BackupCheckCommand {

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "FILE",
            description = "The file to fetch the backup to. Default: restore-TIME.qs.")
    private Optional<Path> file = Optional.empty();

    @Mixin private NewClusterOptions cluster;

    @Override
    int run(Source source, Path scratch) throws IOException {
        OptionalLong floor = floorOfOthers(source);
        List<String> restoreFlags = new ArrayList<>(cluster.floorFlags(floor));
        restoreFlags.addAll(historyFlags());
        List<String> trialFlags = new ArrayList<>(orUsageError(cluster::trialFlags));
        trialFlags.addAll(restoreFlags);

        Optional<Path> inPlace = inPlace(source);
        if (inPlace.isPresent() && file.isPresent())
            throw usageError(source.name() + " needs no fetching, so leave out FILE");
        Path target = inPlace.or(() -> file).orElseGet(() -> defaultFile(source));
        if (target.toString().equals("-")) throw usageError("FILE must be a path, not '-'");
        Checked checked =
                inPlace.isPresent()
                        ? check(source, target, scratch, trialFlags)
                        : fetchAndCheck(source, target, scratch, trialFlags);

        Path absolute = target.toAbsolutePath();
        restoreFlags.addAll(0, List.of("--restore-from", absolute.toString()));
        var plan = new RestorePlan(checked, absolute, cluster, restoreFlags);
        return print(plan.text(), plan::fields);
    }

    private static Path defaultFile(Source source) {
        String name = Path.of(source.name()).getFileName().toString();
        return Path.of("restore-" + name.replaceAll("^quorate-|\\.age$", ""));
    }

    /**
     * Fetches the backup to {@code target} and checks it. An existing {@code target} with identical
     * content is accepted, so that the command can be repeated.
     */
    private Checked fetchAndCheck(Source source, Path target, Path scratch, List<String> flags)
            throws IOException {
        if (Files.isDirectory(target)) throw usageError("FILE is a directory: name a new file");
        Path temp = PrivateFiles.createTempFor(target);
        try {
            Checked checked = check(source, temp, scratch, flags);
            if (Files.notExists(target, LinkOption.NOFOLLOW_LINKS)) Files.move(temp, target);
            else if (Files.mismatch(temp, target) >= 0)
                throw new BackupError(
                        "FILE_EXISTS", "the file " + target + " exists, and is not this backup");
            Directories.fsyncParentOf(target);
            return checked;
        } finally {
            PrivateFiles.delete(temp);
        }
    }

    /**
     * Computes the default for {@code --revision-floor}, which tells kvd the highest revision that
     * clients may have seen.
     *
     * <p>Each restore begins a new timeline of the cluster's data. Clients of another timeline may
     * have seen higher revisions than the chosen backup has. So this method looks at the backups of
     * other timelines in the same backup store, and returns their highest revision. Empty if none
     * of those backups is ahead of the chosen backup.
     */
    private static OptionalLong floorOfOthers(Source source) {
        if (!(source instanceof Source.Stored(_, Entry backup, List<Entry> listed)))
            return OptionalLong.empty();
        long own = backup.manifest().map(BackupManifest::highestRevision).orElse(0L);
        return listed.stream()
                .flatMap(entry -> entry.manifest().stream())
                .filter(manifest -> backup.manifest().filter(manifest::isOfSameHistory).isEmpty())
                .mapToLong(BackupManifest::highestRevision)
                .filter(revision -> revision > own)
                .max();
    }
}
