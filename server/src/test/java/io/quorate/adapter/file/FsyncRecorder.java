package io.quorate.adapter.file;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** Records the fsync calls of this process, with the JDK's flight recorder. */
public final class FsyncRecorder {

    private static final String EVENT = "jdk.FileForce";

    private FsyncRecorder() {}

    /** Something that uses the disk. */
    public interface Use {
        void run() throws Exception;
    }

    /** The files and directories that were synced during a use, in order. */
    public static List<Path> during(Use use) throws Exception {
        Path file = Files.createTempFile("forces", ".jfr");
        try (var recording = new Recording()) {
            recording.enable(EVENT).withoutThreshold().withoutStackTrace();
            recording.start();
            use.run();
            recording.stop();
            recording.dump(file);
            return read(file);
        } finally {
            Files.delete(file);
        }
    }

    private static List<Path> read(Path file) throws IOException {
        return RecordingFile.readAllEvents(file).stream()
                .filter(event -> event.getEventType().getName().equals(EVENT))
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(event.getString("path")))
                .toList();
    }
}
