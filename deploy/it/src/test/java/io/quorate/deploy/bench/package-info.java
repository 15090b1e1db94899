/**
 * The benchmarks that {@code deploy/bench/run.sh} runs. Each {@code Scenario} starts real nodes,
 * puts a load on them, and prints figures. The program runs on the distribution's runtime and
 * libraries, so it must not use JUnit. Start reading at {@code Bench}.
 */
package io.quorate.deploy.bench;
