package io.quorate.deploy.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;

import io.quorate.cli.bench.BenchReport;
import io.quorate.cli.bench.ClosedLoop;
import io.quorate.cli.bench.KvTarget;
import io.quorate.deploy.harness.EtcdProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The borrowed messages against a real etcd. */
@Timeout(60)
class EtcdTargetIT {

    @Test
    void etcdIsPutToReadFromAndAskedWhoLeads(@TempDir Path directory)
            throws IOException, InterruptedException {
        try (var etcd = new EtcdProcess(directory);
                var target = new EtcdTarget(List.of(etcd.address()))) {
            etcd.ctl("get k", "");
            assertEquals(0, target.leaderOfAll());
            target.followLeader();
            while (!target.put("k", "v")) assertEquals(0, target.leaderOfAll());
            assertEquals("k\nv\n", etcd.ctl("get k", ""));
            BenchReport puts = new ClosedLoop(target.puts(16), 8, 50).once();
            assertEquals(50, puts.latencies().getTotalCount());
            BenchReport gets = new ClosedLoop(target.gets(false), 8, 50).once();
            assertEquals(50, gets.latencies().getTotalCount());
            ByteString stored = ByteString.copyFrom(KvTarget.value(49, 16));
            assertEquals(stored, target.get(KvTarget.key(49)));
        }
    }
}
