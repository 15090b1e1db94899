package io.quorate.cli.doctor;

import io.quorate.cli.backup.StoredBackups;
import io.quorate.v1.DirectoryReport;
import io.quorate.v1.MemberFacts;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * All input to a diagnosis: the nodes' responses, and what the operator has specified.
 *
 * @param time when the doctor began to ask
 * @param endpoints the addresses that the operator has given
 * @param answers the nodes' responses, at most one per node. The nodes can belong to different
 *     clusters, so a node is identified by its id together with its cluster id
 * @param failures the addresses at which no node has answered
 * @param gone the members that the operator has declared permanently lost with {@code --gone}
 * @param inspected the reports of {@code kvd --inspect}
 * @param reportFiles the files from which the {@code inspected} reports were read
 */
record Facts(
        Instant time,
        List<String> endpoints,
        List<Answer> answers,
        List<Failure> failures,
        Set<String> gone,
        List<DirectoryReport> inspected,
        List<Path> reportFiles,
        Optional<Backups> backups) {

    /**
     * One node's response. {@code address} is where the node answered directly; empty if another
     * node forwarded the request.
     */
    record Answer(Optional<String> address, MemberFacts facts) {

        String id() {
            return facts.getStatus().getHeader().getNode();
        }

        long clusterId() {
            return facts.getStatus().getHeader().getClusterId();
        }
    }

    record Failure(String address, Kind kind, String why) {

        private static final Pattern REPLACED = Pattern.compile("kvctl member replace ([\\w.-]+) ");

        /**
         * The id of the node that has lost its data directory, parsed from the node's error
         * message. Empty for other failures, and for releases before 0.5.0, whose message lacks the
         * id.
         */
        Optional<String> wipedNode() {
            return REPLACED.matcher(why)
                    .results()
                    .map(found -> found.group(1))
                    .filter(_ -> kind == Kind.WIPED)
                    .findFirst();
        }

        enum Kind {
            SILENT,
            /** A node is running at the address, and says that it has lost its data directory. */
            WIPED,
            /**
             * A node is running at the address, but refuses the request or the caller's
             * credentials.
             */
            DENIED
        }
    }

    record Backups(String destination, StoredBackups stored) {}

    /** A copy of these facts, with {@code more} added to the members declared lost for good. */
    Facts withGone(Collection<String> more) {
        var all = new TreeSet<>(gone);
        all.addAll(more);
        return new Facts(time, endpoints, answers, failures, all, inspected, reportFiles, backups);
    }

    /** The nodes that say that they have lost their data directories. */
    List<String> wiped() {
        return failures.stream().flatMap(failure -> failure.wipedNode().stream()).toList();
    }

    boolean hasAnswerAt(String address) {
        return answers.stream().anyMatch(answer -> answer.address().equals(Optional.of(address)));
    }

    boolean isFromEndpoint(Answer answer) {
        return answer.address().filter(endpoints::contains).isPresent();
    }
}
