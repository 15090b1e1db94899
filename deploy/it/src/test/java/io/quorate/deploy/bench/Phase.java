package io.quorate.deploy.bench;

import io.quorate.cli.bench.BenchReport;

/** The figures of one part of a load. Latencies are in milliseconds. */
record Phase(
        String name,
        double seconds,
        double perSecond,
        double p50,
        double p99,
        double p999,
        double max,
        long errors) {

    static Phase of(String name, BenchReport report) {
        return new Phase(
                name,
                report.nanos() / 1e9,
                report.throughput(),
                report.millisAt(50),
                report.millisAt(99),
                report.millisAt(99.9),
                report.millisAt(100),
                report.errorCount());
    }

    Phase print() {
        Scenario.print(
                "%-10s %6.1f s, %8.0f puts/s, p50 %6.1f ms, p99 %6.1f ms,"
                        + " p99.9 %6.1f ms, max %6.0f ms, %d errors",
                name, seconds, perSecond, p50, p99, p999, max, errors);
        return this;
    }
}
