package io.quorate.cli.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.cli.KvctlRun;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.ErrorReason;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

final class LeaseKeepAliveCommandTest {

    @Test
    void aLeaseIsKeptAliveOverAFailureThatItOutlives() {
        try (var cluster = new FakeCluster(1)) {
            String endpoints = cluster.member(1).address();
            KvctlRun.kvctl("lease", "grant", "--endpoints", endpoints, "--id", "7", "9s");
            int granted = cluster.member(1).requests();
            var lines = new ArrayList<String>();
            var out =
                    new OutputStream() {
                        @Override
                        public void write(int b) {
                            throw new AssertionError("kvctl writes whole lines");
                        }

                        @Override
                        public void write(byte[] bytes, int from, int length) throws IOException {
                            lines.add(new String(bytes, from, length, StandardCharsets.UTF_8));
                            if (lines.size() == 2) throw new IOException("that is enough");
                            cluster.member(1).script(Behaviour.refuse(ErrorReason.INVALID));
                        }
                    };
            KvctlRun kept =
                    KvctlRun.into(out, "lease", "keep-alive", "--endpoints", endpoints, "7");
            String line = "lease 7, 9 s of 9 s left\n";
            assertEquals(List.of(line, line), lines, kept.err());
            assertEquals(granted + 3, cluster.member(1).requests(), "the second renewal failed");
        }
    }
}
