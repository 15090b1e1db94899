package io.quorate.deploy.disaster;

import io.quorate.client.Bytes;
import io.quorate.client.Credentials;
import io.quorate.client.KvClient;
import io.quorate.client.KvException;
import io.quorate.client.RequestOptions;
import io.quorate.deploy.harness.Distribution;
import io.quorate.deploy.harness.InProcessKvctl;
import io.quorate.deploy.harness.PartitionableCluster;
import io.quorate.deploy.harness.ProgramResult;
import io.quorate.testkit.process.Orphans;
import io.quorate.v1.MemberFacts;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The machines of one seed, the network between them, and the ways to call them. Only the seed's
 * thread changes it, but any thread may make clients and run {@code kvctl}.
 */
final class Fleet implements AutoCloseable {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

    private final Disaster disaster;
    private final Path directory;
    private final Process unmounter;

    /** The machines of the present cluster. A restore replaces them all. */
    private final List<Machine> machines = new CopyOnWriteArrayList<>();

    private final Map<String, Machine> reserved = new HashMap<>();
    private final Set<String> removed = ConcurrentHashMap.newKeySet();
    private int disks;
    private Optional<MemoryDisk> scratch = Optional.empty();
    private volatile Optional<Credentials> credentials = Optional.empty();
    private volatile List<String> credentialFlags = List.of();

    Fleet(Disaster disaster) {
        this.disaster = disaster;
        directory =
                Distribution.freshDirectory(directoryOf(disaster.seed()).getFileName().toString());
        unmounter =
                Orphans.atTheEnd(
                        "umount --lazy \"$1\"/*; rmdir \"$1\"/*",
                        directory.resolve("disks").toString());
    }

    /** Where the seed keeps its logs, backups and other files. */
    Path directory() {
        return directory;
    }

    static Path directoryOf(long seed) {
        return Distribution.home().resolveSibling("it").resolve("disaster-" + seed);
    }

    Path backups() {
        return directory.resolve("backups");
    }

    /** A path on a disk of its own, for one copy of a data directory at a time. */
    Path scratch() {
        if (scratch.isEmpty())
            scratch = Optional.of(MemoryDisk.mount(directory.resolve("disks/scratch")));
        return scratch.get().root().resolve("copy");
    }

    /** Takes a spare machine. Nothing runs on it yet. */
    Machine add(String id) {
        Machine machine = reserved.containsKey(id) ? reserved.remove(id) : newMachine(id);
        machines.add(machine);
        applyCuts();
        return machine;
    }

    private Machine newMachine(String id) {
        var disk = MemoryDisk.mount(directory.resolve("disks/" + ++disks));
        return new Machine(id, directory, disk, disaster);
    }

    /** Sets an unused machine aside. The cluster may have added its address already. */
    void reserve(Machine machine) {
        machines.remove(machine);
        reserved.put(machine.id(), machine);
    }

    /** Ends the present cluster, to make room for a restored one. */
    void discardAll() {
        Machine.kill(machines);
        List<Machine> all = Stream.concat(machines.stream(), reserved.values().stream()).toList();
        machines.clear();
        reserved.clear();
        all.forEach(Machine::close);
        removed.clear();
    }

    List<Machine> machines() {
        return List.copyOf(machines);
    }

    Optional<Machine> find(String id) {
        return machines.stream().filter(machine -> machine.id().equals(id)).findFirst();
    }

    /** The machines that are neither gone nor known to be removed from the cluster. */
    List<Machine> present() {
        return machines.stream().filter(it -> !it.isGone && !isRemoved(it.id())).toList();
    }

    /** Whether some member has known of this node's removal, when {@link #learnRemovals} asked. */
    boolean isRemoved(String id) {
        return removed.contains(id);
    }

    boolean hasReturnedAfterRemoval(String id) {
        return isRemoved(id) && find(id).filter(machine -> machine.hasReturned).isPresent();
    }

    void learnRemovals() {
        try (KvClient client = client(STATUS_TIMEOUT)) {
            for (Machine machine : present())
                if (machine.runs()) removed.addAll(removalsKnownTo(machine, client));
        }
    }

    static List<String> removalsKnownTo(Machine machine, KvClient client) {
        try {
            return client.statusAsync(machine.node.clientAddress()).join().removedIds();
        } catch (CompletionException | KvException silent) {
            return List.of();
        }
    }

    /** Writes what each running node tells the doctor to {@code ID.facts}, beside its log. */
    void saveFacts() throws IOException {
        try (KvClient client = client(STATUS_TIMEOUT)) {
            for (Machine machine : machines) {
                if (!machine.runs()) continue;
                Bytes facts =
                        client.describeAsync(machine.node.clientAddress())
                                .handle((its, _) -> its == null ? Bytes.EMPTY : its.facts())
                                .join();
                Files.writeString(
                        directory.resolve(machine + ".facts"),
                        MemberFacts.parseFrom(facts.toArray()).toString());
            }
        }
    }

    /** Cuts all links of the machines that are cut off, and mends the others. */
    void applyCuts() {
        for (Machine to : machines) {
            List<String> hellos =
                    machines.stream()
                            .filter(from -> from.isCutOff)
                            .map(from -> PartitionableCluster.hello(from.id(), to.id()))
                            .toList();
            boolean isCutOff = to.isCutOff;
            to.proxy.ifPresent(proxy ->
                    proxy.block(
                            opening -> isCutOff || hellos.stream().anyMatch(opening::contains)));
        }
    }

    /** From now on the clients and {@code kvctl} sign in as root, with this secret. */
    void signInWith(Disaster.Access access, String secret) {
        Path file = write("secret", secret);
        boolean isKey = access == Disaster.Access.API_KEY;
        credentials =
                Optional.of(
                        isKey ? Credentials.apiKey(secret) : Credentials.password("root", secret));
        credentialFlags =
                isKey
                        ? List.of("--key-file=" + file)
                        : List.of("--user=root", "--password-file=" + file);
    }

    /** Writes a file of this seed that only its owner can read. */
    Path write(String name, String text) {
        try {
            return Files.writeString(Files.createTempFile(directory, "", "-" + name), text);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    /** The client addresses of all machines, except those whose node was removed and stopped. */
    List<String> endpoints() {
        return machines.stream()
                .filter(machine -> machine.isGone || machine.runs() || !isRemoved(machine.id()))
                .map(machine -> machine.node.clientAddress())
                .toList();
    }

    KvClient client(Duration timeout) {
        return client(endpoints(), timeout);
    }

    KvClient client(List<String> endpoints, Duration timeout) {
        KvClient.Builder builder =
                KvClient.builder()
                        .endpoints(endpoints)
                        .options(RequestOptions.defaults().withTimeout(timeout));
        return credentials.map(builder::credentials).orElse(builder).build();
    }

    /** Runs {@code kvctl} with root's credentials. */
    ProgramResult kvctl(List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(credentialFlags);
        return InProcessKvctl.kvctl(
                Map.of("KVCTL_ENDPOINTS", String.join(",", endpoints())),
                "",
                new StringWriter(),
                all.toArray(String[]::new));
    }

    static String members(List<Machine> machines) {
        return machines.stream().map(Machine::member).collect(Collectors.joining(","));
    }

    @Override
    public void close() throws IOException {
        try {
            discardAll();
        } finally {
            unmounter.getOutputStream().close();
            unmounter.onExit().join();
        }
    }
}
